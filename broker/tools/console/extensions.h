// Hooks with which another program adds a data format to the console producer and consumer.
#pragma once

#include <functional>

#include "broker/client/producer/accumulator.h"
#include "broker/tools/console/formatter.h"
#include "broker/tools/tools.h"

namespace kafka {

// Replaces the texts that were read from a line by the bytes to send.
using RecordEncoder = std::function<ToolResult<>(ProducerRecord& record)>;
// An EncoderFactory removes the properties that it uses from the line reader's `properties`.
using EncoderFactory = std::function<ToolResult<RecordEncoder>(ClientProperties& properties)>;
using FormatterFactory = std::function<decltype(make_formatter)>;

int run_console_producer_with(const Words& words, const EncoderFactory& make_encoder);
int run_console_consumer_with(const Words& words, const FormatterFactory& formatter_named);

// Replaces --zookeeper with the brokers registered there, as the plain consumer does. On failure,
// it prints the reason to stderr and returns false. It is defined in zookeeper/old_command.cc,
// which the first stage of the build does not include.
bool replace_zookeeper_option(std::string_view script, Words& words);

}  // namespace kafka
