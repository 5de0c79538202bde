// Record contents as JSON: what a browser shows of them first, and the filters. Pure.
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

#include "labs/console/server/http.h"
#include "protocol/record_batch.h"

namespace kraftlab::console {

inline constexpr size_t preview_bytes = 1024;
// A small compressed batch can hold a record of 100 MB, or millions of headers.
inline constexpr size_t shown_header_bytes_max = 32 << 10;  // as JSON; the rest is "headers_omitted"
inline constexpr int32_t headers_max = 100'000;             // of more, none is shown or searched
inline constexpr size_t filtered_json_bytes_max = 8 << 20;  // a longer value matches no path

json preview_of(std::optional<kafka::BytesView> bytes, size_t most = preview_bytes);
json preview_of(const kafka::RecordView& record, int32_t partition);

// "null", "text" and {"base64": "..."} in what a browser sends.
std::optional<std::string> bytes_in(const json& value, std::string_view what);

// Which records to show. Text is searched in key, value and headers. A path like "customer.name" or
// "$.items[0].id" names a value in a JSON document; there is no code in a filter.
class RecordFilter {
 public:
  static RecordFilter of(const Request& request);

  bool is_empty() const { return contains_.empty() && path_.empty(); }
  bool passes(const kafka::RecordView& record) const;

 private:
  std::string contains_;
  std::string path_;                   // as a JSON pointer, "/items/0/id"
  std::optional<std::string> equals_;  // none: the path exists
};

// "$.items[0].id" as "/items/0/id"; a Refusal if it is no path.
std::string pointer_of(std::string_view path);

}  // namespace kraftlab::console
