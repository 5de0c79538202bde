// Record contents as JSON: what a browser shows of them first. Pure.
//
//   null                                       null, which is not the same as empty
//   {"text": "...", "size": 12}                UTF-8; the first preview_bytes of it
//   {"base64": "...", "size": 12}              other bytes, as many
//   {..., "cut": true}                         the record has more
//   {..., "schema": {...}, "decoded": {...}}   records.cc adds them to bytes with a schema's id
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/console/server/http.h"
#include "protocol/record_batch.h"

namespace kraftlab::console {

inline constexpr size_t preview_bytes = 1024;
// A small compressed batch can hold a record of 100 MB, or millions of headers.
inline constexpr size_t shown_header_bytes_max = 32 << 10;  // as JSON; the rest is "headers_omitted"
inline constexpr int32_t headers_max = 100'000;             // of more, none is shown or searched

std::vector<kafka::RecordHeader> headers_within_limit(const kafka::RecordView& record);

json preview_of(std::optional<kafka::BytesView> bytes, size_t most = preview_bytes);
json preview_of(const kafka::RecordView& record, int32_t partition);

// "null", "text" and {"base64": "..."} in what a browser sends.
std::optional<std::string> bytes_in(const json& value, std::string_view what);

}  // namespace kraftlab::console
