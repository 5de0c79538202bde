// RecordFilter: which records a search shows. There is no code in a filter. Pure.
//
// Text is searched in the key, the value and the headers, both as they are stored and as the page
// shows them (page/model/preview.mjs). A path like "customer.name" or "$.items[0].id" names a value
// in a JSON document.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "labs/console/server/http.h"
#include "protocol/record_batch.h"

namespace kraftlab::console {

// A longer value matches no path, and only its stored bytes are searched for text.
inline constexpr size_t filtered_json_bytes_max = 8 << 20;

class RecordFilter {
 public:
  // Reads the parameters `contains`, `view`, `path` and `equals`.
  static RecordFilter of(const Request& request);

  bool is_empty() const { return contains_.empty() && path_.empty(); }
  // Whether the page shows the bytes of a value with a schema, and not its JSON.
  bool is_about_bytes() const { return view_ == "hex" || view_ == "integer"; }
  bool passes(const kafka::RecordView& record) const;

 private:
  bool has_text(std::optional<kafka::BytesView> bytes) const;
  bool has_path(std::optional<kafka::BytesView> value) const;

  std::string contains_;
  std::string view_;
  std::string path_;                   // A JSON pointer, such as "/items/0/id".
  std::optional<std::string> equals_;  // Without a value, the path only has to exist.
};

// Returns "$.items[0].id" as "/items/0/id", or throws a Refusal if it is no path.
std::string pointer_of(std::string_view path);

}  // namespace kraftlab::console
