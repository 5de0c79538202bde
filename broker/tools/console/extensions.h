// The console producer and consumer, for a program that adds a format to them.
#pragma once

#include <functional>

#include "broker/client/producer/accumulator.h"
#include "broker/tools/console/formatter.h"
#include "broker/tools/tools.h"

namespace kafka {

// Replaces the texts that were read from a line by the bytes to send.
using RecordEncoder = std::function<ToolResult<>(ProducerRecord& record)>;
// It removes its own properties from those of the line reader.
using EncoderFactory = std::function<ToolResult<RecordEncoder>(ClientProperties& properties)>;
using FormatterFactory = std::function<decltype(make_formatter)>;

int run_console_producer_with(const Words& words, const EncoderFactory& make_encoder);
int run_console_consumer_with(const Words& words, const FormatterFactory& formatter_named);

// Replaces --zookeeper with the brokers that it knows, as the plain consumer does. False if that
// fails; stderr then has the reason. It is in zookeeper/old_command.cc, so not among the first tools.
bool replace_zookeeper_option(std::string_view script, Words& words);

}  // namespace kafka
