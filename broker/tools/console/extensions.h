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

}  // namespace kafka
