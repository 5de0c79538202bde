// Limits of an evidence file that a browser sends. A short file can stand for very long frames,
// because a hole takes no room in it (broker/evidence/format.h).
#pragma once

#include <cstddef>
#include <string_view>

namespace kraftlab::console {

inline constexpr size_t uploaded_entries_max = 4'000'000;
inline constexpr size_t uploaded_hole_bytes_max = size_t{1} << 30;

// Throws a Refusal if the file exceeds a limit. The program that reads the file reports all other
// errors.
void check_upload(std::string_view file);

}  // namespace kraftlab::console
