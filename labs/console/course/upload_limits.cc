#include "labs/console/course/upload_limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "broker/evidence/format.h"
#include "labs/console/server/http.h"
#include "protocol/record_batch.h"
#include "protocol/wire.h"

namespace kraftlab::console {

void check_upload(std::string_view file) {
  file.remove_prefix(std::min(file.size(), kafka::evidence::magic.size()));
  size_t hole_bytes = 0;
  std::vector<kafka::evidence::Entry> one;
  for (size_t entries = 1;; ++entries) {
    const size_t length =
        sizeof(uint32_t) + kafka::Reader(kafka::bytes_of(file)).number<uint32_t>();
    one.clear();
    if (!kafka::evidence::read_some(file.substr(0, length), one) || one.empty()) {
      return;
    }
    file.remove_prefix(length);
    for (const kafka::evidence::Hole& hole : one.front().holes) {
      hole_bytes += hole.length;
    }
    if (entries > uploaded_entries_max || hole_bytes > uploaded_hole_bytes_max) {
      throw Refusal(413,
                    fmt::format("the run has more than {} entries, or more than {} MiB of records",
                                uploaded_entries_max, uploaded_hole_bytes_max >> 20),
                    lab_advice("read it in a terminal: ./lab evidence FILE"));
    }
  }
}

}  // namespace kraftlab::console
