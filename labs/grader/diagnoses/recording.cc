// Reads a file or a live recording (broker/evidence/live.h) through a window.
#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <functional>
#include <sstream>

#include "broker/evidence/live.h"
#include "labs/grader/diagnoses/window.h"
#include "labs/local/os/text_file.h"

namespace kraftlab::diagnoses {
namespace {

namespace fs = std::filesystem;
namespace evidence = kafka::evidence;
using evidence::Entry;
using evidence::PartName;
using evidence::Type;

// Returns false if the file is empty or absent: a broker may have just begun or deleted a part.
kafka::Result<bool> read_entries(const fs::path& file, const std::function<void(Entry&)>& take) {
  std::ifstream in(file, std::ios::binary);
  const auto read = [&](size_t count) {
    std::string bytes(count, '\0');
    bytes.resize(static_cast<size_t>(in.read(bytes.data(), std::ssize(bytes)).gcount()));
    return bytes;
  };
  const auto refusal = [&](std::string_view why) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest, fmt::format("{} {}", file.string(), why));
  };
  if (!in && fs::exists(file)) {
    return refusal("cannot be read");
  }
  const std::string head = read(evidence::magic.size());
  if (!head.empty() && head != evidence::magic) {
    return refusal("is not a recording");
  }
  std::string unread;
  for (std::vector<Entry> entries; in; entries.clear()) {
    unread += read(evidence::whole_bytes_max);
    const auto taken = evidence::read_some(unread, entries);
    if (!taken || unread.size() > 2 * evidence::entry_bytes_max) {
      return refusal("is damaged");
    }
    unread.erase(0, *taken);
    std::ranges::for_each(entries, take);
  }
  return !head.empty();
}

// How far a node's recording has been read.
struct Bookmark {
  PartName part;
  uint64_t entries = 0;  // How many entries of `part` have been read.
  uint64_t parts = 0;    // `parts` and `deleted_parts` have the same meaning as in Recording.
  uint64_t deleted_parts = 0;
};

// A checkpoint is an evidence file with a window's entries. It ends with a Deed entry that has the
// bookmark, and the time before which the window is incomplete. A checkpoint is only a cache, so
// the diagnoses also work if it cannot be written or read.
void save_checkpoint(const fs::path& file, const Recording& recording, const Bookmark& last) {
  const auto write = [&](std::FILE* out) {
    const auto put = [&](std::string_view bytes) {
      std::fwrite(bytes.data(), 1, bytes.size(), out);
    };
    put(evidence::magic);
    for (const Entry& entry : recording.entries) {
      put(evidence::encode(entry));
    }
    put(evidence::encode(
        {.type = Type::Deed,
         .time_us = recording.is_whole ? 0 : recording.from_us,
         .connection = last.entries,
         .text = fmt::format("{} {} {}", to_string(last.part), last.parts, last.deleted_parts)}));
  };
  (void)replace_file(file, write, {.is_private = true});
}

Bookmark load_checkpoint(const fs::path& file, const PartName& newest, Window& window) {
  std::optional<Bookmark> last;
  const auto read = read_entries(file, [&](Entry& entry) {
    Bookmark mark{.entries = entry.connection};
    std::string name;
    if (entry.type == Type::Deed) {
      std::istringstream(entry.text) >> name >> mark.parts >> mark.deleted_parts;
    }
    const auto part = evidence::parse_part_name(name);
    mark.part = part.value_or(PartName());
    last = part ? std::optional(mark) : std::nullopt;
    if (!last) {
      window.add(std::move(entry));
    } else if (entry.time_us != 0) {
      window.set_incomplete_before(entry.time_us);
    }
  });
  if (!read || !last || last->part > newest) {
    window = Window();
    return {};
  }
  return *last;
}

kafka::Result<Recording> read_node(const fs::path& folder, const std::set<PartName>& parts,
                                   bool is_live) {
  const fs::path checkpoint = folder / fmt::format(".checkpoint-{}", parts.begin()->node);
  Window window;
  const Bookmark saved = load_checkpoint(checkpoint, *parts.rbegin(), window);
  Bookmark last = saved;
  // The last part that was read to its end.
  PartName previous{0, saved.part.start, saved.part.part - 1};
  for (auto part = parts.lower_bound(saved.part); part != parts.end(); ++part) {
    const auto deleted =
        static_cast<uint64_t>(part->part - 1 - (part->start == previous.start ? previous.part : 0));
    if (deleted > 0) {
      window.add_gap();
    }
    uint64_t entries = 0;
    const auto add = [&](Entry& entry) {
      if (entry.type != Type::Deed) {
        entry.connection = evidence::node_connection(part->node, part->start, entry.connection);
      }
      if (++entries > saved.entries || *part != saved.part) {
        window.add(std::move(entry));
        last = {*part, entries, last.parts, last.deleted_parts};
      } else if (entry.type == Type::Connection && entry.text == "CONTROLLER") {
        // Requests on a controller's listener are left out. The checkpoint does not store which
        // connections those are, so their opening entries are added again although they were read.
        window.add(std::move(entry));
      }
    };
    const bool was_read = TRY(read_entries(folder / to_string(*part), add));
    if (was_read && entries > 0) {
      previous = *part;
      last.parts += deleted + (*part != saved.part ? 1 : 0);
      last.deleted_parts += deleted;
    }
  }
  Recording recording = window.recording();
  recording.parts = last.parts;
  recording.deleted_parts = last.deleted_parts;
  // A large checkpoint is not worth writing for a few more entries.
  if (is_live &&
      (last.part != saved.part || last.entries - saved.entries > recording.entries.size() / 100)) {
    save_checkpoint(checkpoint, recording, last);
  }
  return recording;
}

kafka::Result<Recording> read_nodes(const fs::path& folder, bool is_live) {
  std::map<int, std::set<PartName>> nodes;
  for (const auto& file : fs::directory_iterator(folder)) {
    if (const auto part = evidence::parse_part_name(file.path().filename())) {
      nodes[part->node].insert(*part);
    }
  }
  std::multimap<int64_t, Entry> by_time;
  Window merged;
  Bookmark sum;
  for (const auto& [node, parts] : nodes) {
    Recording recording = TRY(read_node(folder, parts, is_live));
    if (nodes.size() == 1) {
      return recording;
    }
    sum.parts += recording.parts;
    sum.deleted_parts += recording.deleted_parts;
    if (!recording.is_whole) {
      merged.set_incomplete_before(recording.from_us);
    }
    for (Entry& entry : recording.entries) {
      const int64_t time_us = entry.time_us;
      by_time.emplace(time_us, std::move(entry));
    }
  }
  while (!by_time.empty()) {
    merged.add(std::move(by_time.extract(by_time.begin()).mapped()));
  }
  Recording recording = merged.recording();
  recording.parts = sum.parts;
  recording.deleted_parts = sum.deleted_parts;
  return recording;
}

}  // namespace

kafka::Result<Recording> read_recording(const fs::path& file_or_folder, bool is_live) {
  if (fs::is_directory(file_or_folder)) {
    Recording recording = TRY(read_nodes(file_or_folder, is_live));
    recording.frames.clear();
    return recording;
  }
  Window window;
  const auto add = [&](Entry& entry) { window.add(std::move(entry)); };
  const bool was_read = TRY(read_entries(file_or_folder, add));
  if (!was_read) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       file_or_folder.string() + (fs::exists(file_or_folder) ? " is not a recording"
                                                                             : " cannot be read"));
  }
  return window.recording();
}

}  // namespace kraftlab::diagnoses
