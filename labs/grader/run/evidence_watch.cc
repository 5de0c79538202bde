#include "labs/grader/run/evidence_watch.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>

#include "broker/evidence/faults.h"
#include "labs/local/os/text_file.h"
#include "protocol/frame.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;
namespace evidence = kafka::evidence;

// Head and end have no time: the one stays in front, the other behind.
bool comes_before(const evidence::Entry* a, const evidence::Entry* b) {
  auto place = [](const evidence::Entry* entry) {
    return entry->type == evidence::Type::Run ? 0 : entry->type == evidence::Type::End ? 2 : 1;
  };
  return place(a) != place(b) ? place(a) < place(b) : a->time_us < b->time_us;
}

bool is_request(const evidence::Entry& entry) {
  return entry.type == evidence::Type::Request || entry.type == evidence::Type::CutRequest;
}

}  // namespace

EvidenceWatch::EvidenceWatch(fs::path evidence)
    : evidence_(std::move(evidence)), fd_(inotify_init1(IN_CLOEXEC | IN_NONBLOCK)) {
  inotify_add_watch(fd_, evidence_.parent_path().c_str(), IN_MODIFY | IN_CREATE);
  files_.push_back({.path = evidence_});
}

EvidenceWatch::~EvidenceWatch() {
  close(fd_);
}

void EvidenceWatch::find_files() {
  std::error_code error;  // no folder: then there is no file either, and follow() says so
  for (const auto& found : fs::directory_iterator(evidence_.parent_path(), error)) {
    File file{.path = found.path()};
    if (std::sscanf(file.path.filename().c_str(), "evidence-%d-%d", &file.node, &file.start) == 2 &&
        std::ranges::find(files_, file.path, &File::path) == files_.end()) {
      files_.push_back(std::move(file));
    }
  }
}

// Reads the file's next piece, and returns whether there may be more.
Result<bool> EvidenceWatch::follow(File& file) {
  // A piece holds at least one entry of the greatest length.
  constexpr size_t piece_bytes = evidence::entry_bytes_max + 64;
  const std::string bytes = read_file_from(file.path, file.read_to, piece_bytes);
  std::string_view unread = bytes;
  if (file.read_to == 0) {
    if (!unread.starts_with(evidence::magic)) {
      return file.node > 0 && unread.size() < evidence::magic.size()
                 ? Result<bool>(false)  // made a moment ago, its head not written yet
                 : kafka::fail(kafka::ErrorCode::InvalidRequest,
                               file.path.string() + " is not an evidence file");
    }
    unread.remove_prefix(evidence::magic.size());
  }
  const size_t taken = TRY(run_.add(unread, file.node, file.start));
  file.read_to += bytes.size() - unread.size() + taken;
  return taken > 0 && bytes.size() == piece_bytes;
}

Result<> EvidenceWatch::follow() {
  find_files();
  for (File& file : files_) {
    for (bool has_more = true; has_more;) {
      const bool is_long = TRY(follow(file));
      has_more = is_long;
    }
  }
  return {};
}

Result<std::string> EvidenceWatch::read() {
  TRY(follow());
  std::vector<const evidence::Entry*> in_order;
  for (const evidence::Entry& entry : entries()) {
    in_order.push_back(&entry);
  }
  if (has_nodes()) {
    std::ranges::stable_sort(in_order, comes_before);
  }
  std::string file(evidence::magic);
  for (const evidence::Entry* entry : in_order) {
    file += evidence::encode(*entry);
  }
  return file;
}

Fired EvidenceWatch::with_sender(Fired fired, const evidence::Entry& fault) const {
  for (const evidence::Entry& entry : entries()) {
    if (entry.connection != fault.connection) {
      continue;
    }
    if (entry.type == evidence::Type::Connection) {
      fired.process_group = entry.process.group;
    } else if (is_request(entry) && entry.sequence == fault.sequence) {
      const auto* bytes = reinterpret_cast<const uint8_t*>(entry.frame.data());
      const auto frame = kafka::decode_request_frame({bytes, entry.frame.size()});
      fired.client_id = frame ? frame->header.client_id.value_or("") : "";
    }
  }
  return fired;
}

void EvidenceWatch::clear_notifications() const {
  char events[4096];
  while (::read(fd_, events, sizeof events) > 0) {
  }
}

void EvidenceWatch::await_disconnections() {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  const auto count = [&](evidence::Type type) {
    return std::ranges::count(entries(), type, &evidence::Entry::type);
  };
  while (follow() && std::chrono::steady_clock::now() < deadline) {  // read() reports a failure
    const ptrdiff_t closed = count(evidence::Type::Disconnection);
    if (closed > disconnections_ && closed == count(evidence::Type::Connection)) {
      disconnections_ = closed;
      return;
    }
    pollfd written{.fd = fd_, .events = POLLIN, .revents = 0};
    poll(&written, 1, 100);
    clear_notifications();
  }
}

std::vector<Fired> EvidenceWatch::take_fired() {
  clear_notifications();
  (void)follow();  // what cannot be read has set nothing off; read() will say so
  std::vector<Fired> fired;
  for (; looked_at_ < entries().size(); ++looked_at_) {
    const evidence::Entry& entry = entries()[looked_at_];
    if (entry.type != evidence::Type::Fault) {
      continue;
    }
    using kafka::FaultAction;
    const kafka::FiredFault fault(entry.text);
    const int node = evidence::node_of(entry.connection);
    if (fault.is(FaultAction::Reject) || fault.is(FaultAction::Rebalance) ||
        taken_[fault.plan().text].emplace(entry.text, fault.is(FaultAction::Crash) ? node : 0).second) {
      fired.push_back(with_sender({.fault = fault, .node = node}, entry));
    }
  }
  return fired;
}

}  // namespace kraftlab
