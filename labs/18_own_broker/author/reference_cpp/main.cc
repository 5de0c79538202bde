// Lab 18. A Kafka broker with one thread for each connection, and one lock for all its state.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <mutex>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <tuple>
#include <vector>

std::string variable(const char* name, const std::string& otherwise) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : otherwise;
}

// Each topic with its number of partitions.
std::map<std::string, int> read_topics() {
  std::map<std::string, int> topics;
  std::istringstream list(variable("TOPICS", "orders:2"));
  for (std::string name, count; std::getline(list, name, ':') && std::getline(list, count, ',');) {
    topics[name] = std::stoi(count);
  }
  return topics;
}

const int port = std::stoi(variable("PORT", "9192"));
const int advertised_port = std::stoi(variable("ADVERTISED_PORT", std::to_string(port)));
const std::filesystem::path log_dir = variable("LOG_DIR", "data");
const std::map<std::string, int> topics = read_topics();

// Takes the fields of a request, one after the other. Bytes are kept in std::string.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}

  std::string take(size_t count) {
    if (count > rest_.size()) {
      throw std::runtime_error("the request ends within a field");
    }
    std::string bytes(rest_.substr(0, count));
    rest_.remove_prefix(count);
    return bytes;
  }
  int8_t int8() { return static_cast<int8_t>(number(1)); }
  int16_t int16() { return static_cast<int16_t>(number(2)); }
  int32_t int32() { return static_cast<int32_t>(number(4)); }  // also the count of an array
  int64_t int64() { return static_cast<int64_t>(number(8)); }
  std::string string() { return take(std::max<int>(int16(), 0)); }  // null is read as empty
  std::string bytes() { return take(std::max<int>(int32(), 0)); }

 private:
  uint64_t number(size_t size) {
    uint64_t value = 0;
    for (const unsigned char byte : take(size)) {
      value = value << 8 | byte;
    }
    return value;
  }

  std::string_view rest_;
};

// Collects the fields of an answer: out.int16(0).string("orders")
struct Writer {
  std::string data;

  Writer& int8(int64_t value) { return number(value, 1); }
  Writer& int16(int64_t value) { return number(value, 2); }
  Writer& int32(int64_t value) { return number(value, 4); }  // also the count of an array
  Writer& int64(int64_t value) { return number(value, 8); }
  Writer& string(std::string_view text) { return int16(std::ssize(text)).raw(text); }
  Writer& bytes(std::string_view bytes) { return int32(std::ssize(bytes)).raw(bytes); }
  Writer& raw(std::string_view bytes) {
    data += bytes;
    return *this;
  }
  Writer& number(int64_t value, int size) {
    for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) {
      data += static_cast<char>(value >> shift);
    }
    return *this;
  }
};

// If the client has left, the next recv tells. MSG_NOSIGNAL: that must not kill the process.
void send_all(int connection, std::string_view bytes) {
  for (ssize_t sent = 0; !bytes.empty(); bytes.remove_prefix(sent)) {
    sent = send(connection, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0) {
      return;
    }
  }
}

enum Error : int16_t {
  None = 0,
  OffsetOutOfRange = 1,
  UnknownTopicOrPartition = 3,
  IllegalGeneration = 22,
  UnknownMemberId = 25,
  RebalanceInProgress = 27,
  UnsupportedVersion = 35,
  OutOfOrderSequenceNumber = 45,
};

constexpr int node_id = 1;

using Clock = std::chrono::steady_clock;
using Lock = std::unique_lock<std::mutex>;

std::mutex state_mutex;
std::condition_variable changed;  // after each append, and each change of a group

// A broker that cannot write must not acknowledge, and its file may now end with a torn batch.
void append_to_file(const std::filesystem::path& file, std::string_view bytes) {
  std::ofstream out(file, std::ios::binary | std::ios::app);
  if (!(out << bytes << std::flush)) {
    std::cerr << "cannot write " << file << "\n";
    std::_Exit(1);
  }
}

// The entries of a file that have a length at `length_at`. A torn last one is cut off.
std::vector<std::string> recover_entries(const std::filesystem::path& file, size_t length_at) {
  std::ifstream in(file, std::ios::binary);
  const std::string all{std::istreambuf_iterator<char>(in), {}};
  std::vector<std::string> entries;
  std::string_view rest = all;
  while (rest.size() >= length_at + 4) {
    const size_t size =
        length_at + 4 + static_cast<uint32_t>(Reader(rest.substr(length_at)).int32());
    if (size > rest.size()) {
      break;
    }
    entries.emplace_back(rest.substr(0, size));
    rest.remove_prefix(size);
  }
  if (!rest.empty()) {
    std::filesystem::resize_file(file, all.size() - rest.size());
  }
  return entries;
}

// Most requests have topics with partitions, and their answers repeat the names and the indexes.
// `answer` reads the rest of a partition's element, and writes the rest of its answer.
void for_each_partition(Reader& in, Writer& out, const auto& answer) {
  const int topic_count = in.int32();
  out.int32(topic_count);
  for (int t = 0; t < topic_count; ++t) {
    const std::string topic = in.string();
    const int partition_count = in.int32();
    out.string(topic).int32(partition_count);
    for (int p = 0; p < partition_count; ++p) {
      const int index = in.int32();
      out.int32(index);
      answer(topic, index);
    }
  }
}

// --- Logs

struct Batch {
  std::string bytes;

  Reader at(size_t position) const { return Reader(std::string_view(bytes).substr(position)); }
  int64_t base_offset() const { return at(0).int64(); }
  int64_t count() const { return at(23).int32() + int64_t{1}; }
  int64_t producer_id() const { return at(43).int64(); }
  // A new epoch begins at sequence 0 again.
  std::pair<int64_t, int> producer() const { return {producer_id(), at(51).int16()}; }
  int64_t base_sequence() const { return at(53).int32(); }
};

class Log {
 public:
  explicit Log(const std::filesystem::path& folder) : file_(folder / "00000000000000000000.log") {
    std::filesystem::create_directories(folder);
    for (std::string& bytes : recover_entries(file_, 8)) {
      remember({std::move(bytes)});
    }
  }

  int64_t end_offset() const { return end_offset_; }

  // The error, and the batch's base offset.
  std::pair<Error, int64_t> append(Batch batch) {
    if (batch.at(8).int32() + int64_t{12} != std::ssize(batch.bytes)) {
      throw std::runtime_error("the records are not one whole batch");
    }
    if (batch.producer_id() >= 0) {
      int64_t next_sequence = 0;
      for (const size_t position : last_batches_[batch.producer()]) {
        const Batch& earlier = batches_[position];
        if (earlier.base_sequence() == batch.base_sequence() && earlier.count() == batch.count()) {
          return {None, earlier.base_offset()};
        }
        next_sequence = earlier.base_sequence() + earlier.count();
      }
      if (batch.base_sequence() != next_sequence) {
        return {OutOfOrderSequenceNumber, -1};
      }
    }
    const int64_t base_offset = end_offset_;
    batch.bytes.replace(0, 8, Writer().int64(base_offset).data);
    append_to_file(file_, batch.bytes);
    remember(std::move(batch));
    changed.notify_all();
    return {None, base_offset};
  }

  std::string read(int64_t offset, size_t max_bytes) const {
    std::string records;
    auto batch = std::ranges::partition_point(
        batches_, [&](const Batch& one) { return one.base_offset() + one.count() <= offset; });
    for (; batch != batches_.end(); ++batch) {
      if (!records.empty() && records.size() + batch->bytes.size() > max_bytes) {
        break;
      }
      records += batch->bytes;
    }
    return records;
  }

 private:
  void remember(Batch batch) {
    end_offset_ = batch.base_offset() + batch.count();
    if (batch.producer_id() >= 0) {
      std::deque<size_t>& last = last_batches_[batch.producer()];
      last.push_back(batches_.size());
      if (last.size() > 5) {
        last.pop_front();
      }
    }
    batches_.push_back(std::move(batch));
  }

  std::filesystem::path file_;
  std::vector<Batch> batches_;
  std::map<std::pair<int64_t, int>, std::deque<size_t>> last_batches_;  // positions in batches_
  int64_t end_offset_ = 0;
};

std::map<std::pair<std::string, int>, Log> logs;

Log* find_log(const std::string& topic, int index) {
  const auto found = logs.find({topic, index});
  return found != logs.end() ? &found->second : nullptr;
}

void metadata(Reader& in, Writer& out, Lock&) {
  std::vector<std::string> names;
  const int count = in.int32();
  for (int i = 0; i < count; ++i) {
    names.push_back(in.string());
  }
  if (count < 0) {
    for (const auto& [name, partitions] : topics) {
      names.push_back(name);
    }
  }
  out.int32(1).int32(node_id).string("127.0.0.1").int32(advertised_port).int16(-1);  // no rack
  out.int32(node_id).int32(std::ssize(names));
  for (const std::string& name : names) {
    const int partitions = topics.contains(name) ? topics.at(name) : 0;
    out.int16(partitions > 0 ? None : UnknownTopicOrPartition)
        .string(name)
        .int8(0)
        .int32(partitions);
    for (int index = 0; index < partitions; ++index) {
      out.int16(None).int32(index).int32(node_id);
      out.int32(1).int32(node_id).int32(1).int32(node_id);  // the replicas, and those in sync
    }
  }
}

void produce(Reader& in, Writer& out, Lock&) {
  in.string();  // transactional_id
  const int acks = in.int16();
  in.int32();  // timeout_ms
  for_each_partition(in, out, [&](const std::string& topic, int index) {
    Batch batch{in.bytes()};
    Log* log = find_log(topic, index);
    const auto [error, base_offset] = log != nullptr
                                          ? log->append(std::move(batch))
                                          : std::pair{UnknownTopicOrPartition, int64_t{-1}};
    out.int16(error).int64(base_offset).int64(-1);
  });
  out.int32(0);  // throttle_time_ms
  if (acks == 0) {
    out.data.clear();
  }
}

void list_offsets(Reader& in, Writer& out, Lock&) {
  in.int32();  // replica_id
  for_each_partition(in, out, [&](const std::string& topic, int index) {
    const bool wants_latest = in.int64() == -1;
    if (const Log* log = find_log(topic, index)) {
      out.int16(None).int64(-1).int64(wants_latest ? log->end_offset() : 0);
    } else {
      out.int16(UnknownTopicOrPartition).int64(-1).int64(-1);
    }
  });
}

// Returns whether the answer has records or an error.
bool read_partitions(Reader in, Writer& out) {
  bool has_news = false;
  for_each_partition(in, out, [&](const std::string& topic, int index) {
    const int64_t offset = in.int64();
    const int max_bytes = in.int32();
    const Log* log = find_log(topic, index);
    const Error error = log == nullptr                             ? UnknownTopicOrPartition
                        : offset < 0 || offset > log->end_offset() ? OffsetOutOfRange
                                                                   : None;
    const int64_t end = error == None ? log->end_offset() : -1;
    const std::string records = error == None ? log->read(offset, std::max(max_bytes, 0)) : "";
    out.int16(error).int64(end).int64(end).int32(0).bytes(records);
    has_news |= error != None || !records.empty();
  });
  return has_news;
}

void fetch(Reader& in, Writer& out, Lock& lock) {
  in.int32();  // replica_id
  const std::chrono::milliseconds max_wait(in.int32());
  in.take(4 + 4 + 1);  // min_bytes, max_bytes, isolation_level
  Writer responses;
  changed.wait_for(lock, max_wait, [&] {
    responses = {};
    return read_partitions(in, responses);
  });
  out.int32(0).raw(responses.data);
}

// The file grows by one byte for each id, so no kill can tear it.
void init_producer_id(Reader&, Writer& out, Lock&) {
  const std::filesystem::path file = log_dir / "producer-ids";
  append_to_file(file, "+");
  out.int32(0).int16(None).int64(static_cast<int64_t>(std::filesystem::file_size(file))).int16(0);
}

// --- Groups

struct Member {
  std::chrono::milliseconds session_timeout{};
  Clock::time_point last_heard;
  std::vector<std::pair<std::string, std::string>> protocols;  // name, metadata
  bool has_joined = false;                                     // in this rebalance
  int waiting_requests = 0;
  std::string join_answer;
};

struct Group {
  int generation = 0;
  bool is_rebalancing = false;
  std::string leader;
  std::map<std::string, Member> members;
  std::optional<std::map<std::string, std::string>> assignments;

  Error check(const std::string& member, int its_generation) const {
    return !members.contains(member)      ? UnknownMemberId
           : its_generation != generation ? IllegalGeneration
           : is_rebalancing               ? RebalanceInProgress
                                          : None;
  }

  // Begins a rebalance, and ends it if every member has joined.
  void rebalance() {
    changed.notify_all();
    is_rebalancing =
        !std::ranges::all_of(members, [](const auto& one) { return one.second.has_joined; });
    if (is_rebalancing || members.empty()) {
      return;
    }
    ++generation;
    assignments.reset();
    leader = members.begin()->first;
    const std::string protocol = members[leader].protocols.front().first;
    Writer list;
    list.int32(std::ssize(members));
    for (const auto& [id, member] : members) {
      std::map<std::string, std::string> metadata(member.protocols.begin(), member.protocols.end());
      list.string(id).bytes(metadata[protocol]);
    }
    for (auto& [id, member] : members) {
      Writer answer;
      answer.int16(None).int32(generation).string(protocol).string(leader).string(id);
      member.join_answer = (id == leader ? answer.raw(list.data) : answer.int32(0)).data;
      member.has_joined = false;
    }
  }

  // A member does not time out while it waits. It may still leave, on another connection.
  Member* wait(Lock& lock, const std::string& id, const auto& is_done) {
    ++members.at(id).waiting_requests;
    changed.wait(lock, [&] { return !members.contains(id) || is_done(); });
    if (!members.contains(id)) {
      return nullptr;
    }
    Member& member = members.at(id);
    --member.waiting_requests;
    member.last_heard = Clock::now();
    return &member;
  }
};

std::map<std::string, Group> groups;
std::map<std::tuple<std::string, std::string, int>, int64_t> offsets;  // group, topic, partition
const std::filesystem::path offsets_file = log_dir / "committed-offsets";

void find_coordinator(Reader&, Writer& out, Lock&) {
  out.int16(None).int32(node_id).string("127.0.0.1").int32(advertised_port);
}

void offset_commit(Reader& in, Writer& out, Lock&) {
  const std::string group = in.string();
  const int generation = in.int32();
  const std::string member = in.string();
  in.int64();  // retention_time_ms
  Error error = generation < 0 ? None : groups[group].check(member, generation);
  error = error == RebalanceInProgress ? None : error;
  for_each_partition(in, out, [&](const std::string& topic, int index) {
    const int64_t offset = in.int64();
    in.string();  // committed_metadata
    if (error == None) {
      const std::string entry =
          Writer().string(group).string(topic).int32(index).int64(offset).data;
      append_to_file(offsets_file, Writer().bytes(entry).data);
      offsets[{group, topic, index}] = offset;
    }
    out.int16(error);
  });
}

void offset_fetch(Reader& in, Writer& out, Lock&) {
  const std::string group = in.string();
  for_each_partition(in, out, [&](const std::string& topic, int index) {
    const auto found = offsets.find({group, topic, index});
    out.int64(found != offsets.end() ? found->second : -1).string("").int16(None);
  });
}

// With the time, so that no member from before a restart has the same id.
std::string new_member_id() {
  static int count = 0;
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return "member-" + std::to_string(++count) + "-" + std::to_string(now.count());
}

void join_group(Reader& in, Writer& out, Lock& lock) {
  Group& group = groups[in.string()];
  const std::chrono::milliseconds session_timeout(in.int32());
  std::string id = in.string();
  in.string();  // protocol_type
  std::vector<std::pair<std::string, std::string>> protocols;
  for (int left = in.int32(); left > 0; --left) {
    const std::string name = in.string();
    protocols.emplace_back(name, in.bytes());
  }
  if (protocols.empty()) {
    throw std::runtime_error("a JoinGroup has no protocol");
  }
  if (id.empty() || group.members.contains(id)) {
    id = id.empty() ? new_member_id() : id;
    Member& member = group.members[id];
    member.session_timeout = session_timeout;
    member.protocols = protocols;
    member.has_joined = true;
    group.rebalance();
    if (group.wait(lock, id, [&] { return !member.has_joined; }) != nullptr) {
      out.raw(member.join_answer);
      return;
    }
  }
  out.int16(UnknownMemberId).int32(-1).string("").string("").string("").int32(0);
}

void sync_group(Reader& in, Writer& out, Lock& lock) {
  Group& group = groups[in.string()];
  const int generation = in.int32();
  const std::string id = in.string();
  std::map<std::string, std::string> assignments;
  for (int left = in.int32(); left > 0; --left) {
    const std::string member = in.string();
    assignments[member] = in.bytes();
  }
  if (group.check(id, generation) == None) {
    if (id == group.leader) {
      group.assignments = assignments;
      changed.notify_all();
    }
    group.wait(lock, id, [&] { return group.assignments || group.check(id, generation) != None; });
  }
  const Error error = group.check(id, generation);
  out.int16(error).bytes(error == None ? (*group.assignments)[id] : "");
}

void heartbeat(Reader& in, Writer& out, Lock&) {
  Group& group = groups[in.string()];
  const int generation = in.int32();
  const std::string id = in.string();
  if (group.members.contains(id)) {
    group.members[id].last_heard = Clock::now();
  }
  out.int16(group.check(id, generation));
}

void leave_group(Reader& in, Writer& out, Lock&) {
  Group& group = groups[in.string()];
  const bool was_member = group.members.erase(in.string()) > 0;
  if (was_member) {
    group.rebalance();
  }
  out.int16(was_member ? None : UnknownMemberId);
}

void remove_silent_members() {
  while (true) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    const Lock lock(state_mutex);
    for (auto& [name, group] : groups) {
      const auto removed = std::erase_if(group.members, [](const auto& one) {
        const Member& member = one.second;
        return member.waiting_requests == 0 &&
               Clock::now() > member.last_heard + member.session_timeout;
      });
      if (removed > 0) {
        group.rebalance();
      }
    }
  }
}

// --- Requests

struct Api {
  int version;
  void (*handle)(Reader& in, Writer& out, Lock& lock);
};

constexpr int api_versions_key = 18;

const std::map<int, Api> apis = {
    {0, {3, produce}},           {1, {4, fetch}},         {2, {1, list_offsets}},
    {3, {1, metadata}},          {8, {2, offset_commit}}, {9, {1, offset_fetch}},
    {10, {0, find_coordinator}}, {11, {0, join_group}},   {12, {0, heartbeat}},
    {13, {0, leave_group}},      {14, {0, sync_group}},   {api_versions_key, {0, nullptr}},
    {22, {0, init_producer_id}},
};

// The answer without its size; empty if the request gets none.
std::string handle(std::string_view request) {
  Reader in(request);
  const int key = in.int16();
  const int version = in.int16();
  Writer out;
  out.int32(in.int32());  // correlation_id
  in.string();            // client_id
  if (key == api_versions_key) {
    out.int16(version == 0 ? None : UnsupportedVersion).int32(std::ssize(apis));
    for (const auto& [offered, api] : apis) {
      out.int16(offered).int16(api.version).int16(api.version);
    }
  } else if (apis.contains(key) && apis.at(key).version == version) {
    Lock lock(state_mutex);
    apis.at(key).handle(in, out, lock);
  } else {
    throw std::runtime_error("no API " + std::to_string(key) + " in version " +
                             std::to_string(version));
  }
  return out.data;
}

// Nothing if the client closes the connection first.
std::optional<std::string> receive(int connection, size_t count) {
  std::string bytes(count, '\0');
  for (size_t have = 0; have < count;) {
    const ssize_t got = recv(connection, bytes.data() + have, count - have, 0);
    if (got <= 0) {
      return std::nullopt;
    }
    have += got;
  }
  return bytes;
}

void serve(int connection) {
  constexpr int request_bytes_max = 100 << 20;
  while (const auto head = receive(connection, 4)) {
    const int size = Reader(*head).int32();
    if (size < 0 || size > request_bytes_max) {
      throw std::runtime_error("a request has the size " + std::to_string(size));
    }
    const auto request = receive(connection, size);
    if (!request) {
      return;
    }
    if (const std::string answer = handle(*request); !answer.empty()) {
      send_all(connection, Writer().bytes(answer).data);
    }
  }
}

void recover() {
  for (const auto& [topic, partitions] : topics) {
    for (int index = 0; index < partitions; ++index) {
      logs.try_emplace({topic, index}, log_dir / (topic + "-" + std::to_string(index)));
    }
  }
  for (const std::string& entry : recover_entries(offsets_file, 0)) {
    Reader in(entry);
    in.int32();  // the length
    const std::string group = in.string();
    const std::string topic = in.string();
    const int index = in.int32();
    offsets[{group, topic, index}] = in.int64();
  }
}

int main() {
  const int yes = 1;
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      listen(listener, SOMAXCONN) != 0) {
    std::perror("cannot listen on PORT");
    return 1;
  }
  recover();  // after bind, which fails if another broker still has these files
  std::thread(remove_silent_members).detach();
  while (true) {
    const int connection = accept(listener, nullptr, nullptr);
    if (connection < 0) {
      continue;
    }
    setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);  // small answers go at once
    std::thread([connection] {
      try {
        serve(connection);
      } catch (const std::exception& error) {
        std::cerr << "closing a connection: " << error.what() << "\n";
      }
      close(connection);
    }).detach();
  }
}
