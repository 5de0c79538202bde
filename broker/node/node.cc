#include "broker/node/node.h"

#include <utility>

#include "broker/io/log_format.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/parts.h"

namespace kafka {

Node::Node(std::unique_ptr<NodeParts> parts) : parts_(std::move(parts)) {
  parts_->attach(*this);
}

Node::~Node() = default;

void Node::stop() {
  parts_->loop.post([this] { parts_->begin_stop(); });
}

bool Node::is_serving() const {
  return parts_->serving;
}

const std::optional<Error>& Node::start_failure() const {
  return parts_->start_failure;
}

int32_t Node::port_of(std::string_view listener) const {
  const auto found = parts_->ports.find(listener);
  return found == parts_->ports.end() ? -1 : found->second;
}

const BrokerConfig& Node::config() const {
  return parts_->config;
}
const MetadataImage& Node::image() const {
  return std::as_const(parts_->metadata).kraft().image();
}
Controller& Node::controller() {
  return parts_->metadata.kraft().controller();
}
bool Node::is_active_controller() const {
  return kraft().is_active_controller();
}
const Kraft& Node::kraft() const {
  return std::as_const(parts_->metadata).kraft();
}
Metrics* Node::metrics() {
  return parts_->metrics.get();
}
ReplicaTable& Node::replicas() {
  return parts_->replicas;
}
Storage& Node::storage() {
  return parts_->storage;
}
void Node::clean_up(Partition& partition) {
  if (partition.log().config().compact) {
    parts_->log_cleaner->look_at(partition);
  } else {
    Storage::apply_retention(partition, parts_->now_ms);
  }
}
Files& Node::files() {
  return parts_->files;
}
DescriptorBudget& Node::descriptors() {
  return parts_->host->descriptors();
}
DirectoryMoves& Node::directory_moves() {
  return *parts_->directory_moves;
}
Departures& Node::departures() {
  return parts_->departures;
}
Purgatory& Node::purgatory() {
  return parts_->purgatory;
}
Quotas& Node::quotas() {
  return parts_->quotas;
}
int32_t Node::charge_time(const ReplyTo& to) {
  return parts_->throttle.charge_time(to);
}
int32_t Node::throttle(const ReplyTo& to, int32_t by_quota_ms) {
  const int32_t wait_ms = parts_->throttle.before_answer(to, by_quota_ms);
  if (wait_ms > 0 && parts_->metrics) {
    parts_->metrics->requests().note_throttle(to, wait_ms);
  }
  return wait_ms;
}
FetchSessions& Node::fetch_sessions() {
  return parts_->fetch_sessions;
}
BatchValidator& Node::batch_validator() {
  return parts_->batch_validator;
}
void Node::free_batch_buffers_later() {
  constexpr int64_t kept_ms = 10'000;
  if (parts_->batch_buffers_timer == 0) {
    parts_->batch_buffers_timer = run_at(now_ms() + kept_ms, [this] {
      parts_->batch_buffers_timer = 0;
      parts_->batch_validator = BatchValidator();
    });
  }
}
Random& Node::random() {
  return parts_->random;
}
Peers& Node::peers() {
  return parts_->peers;
}
void Node::ask_controller(ControllerCall call) {
  parts_->controller_calls.start(*this, std::move(call));
}
const StandardAuthorizer* Node::authorizer() const {
  return parts_->authorizer ? &*parts_->authorizer : nullptr;
}
void Node::record_denial(uint64_t connection, const evidence::Denial& denial) {
  if (parts_->recorder) {
    parts_->recorder->on_state(denial, connection);
  }
}
void Node::call_here(std::span<uint8_t> frame, LocalDone done) {
  Caller self;
  self.is_controller_listener = true;
  self.exempt_from_quotas = true;
  self.is_this_node = true;
  if (!config().controller_listener_names.empty()) {
    self.listener = config().controller_listener_names.front();
  }
  parts_->call_here(self, frame, std::move(done));
}
void Node::call_here(Caller& from, std::span<uint8_t> frame, LocalDone done) {
  parts_->call_here(from, frame, std::move(done));
}
std::map<std::string, std::vector<std::function<void(Result<>)>>>& Node::topics_on_demand() {
  return parts_->topics_on_demand;
}
TimeMs Node::now_ms() const {
  return parts_->now_ms;
}

TimerId Node::run_at(int64_t at_ms, std::function<void()> function, std::source_location from) {
  return parts_->timers.run_at(at_ms, parts_->now_ms, std::move(function), from);
}

void Node::cancel(TimerId timer) {
  parts_->timers.cancel(timer);
}

void Node::commit(std::vector<MetadataRecord> records, OnCommitted done) {
  parts_->metadata.commit(std::move(records), std::move(done));
}

void Node::upgrade_kraft_version(int16_t level, OnCommitted done) {
  parts_->metadata.upgrade_kraft_version(level, std::move(done));
}

ProducerIds& Node::producer_ids() {
  return *parts_->producer_ids;
}

void Node::ask_raft(const ReplyTo& to, RaftRequest request) {
  const Caller* caller = connection(to);
  parts_->metadata.ask(to, std::move(request), caller == nullptr ? "" : caller->listener);
}
void Node::in_turns(const ReplyTo& to, Task work) {
  const Caller* client = connection(to);
  parts_->turns.start(to, client == nullptr ? "" : client->peer_host, std::move(work));
}
Turns& Node::turns() {
  return parts_->turns;
}
void Node::elsewhere(const ReplyTo& to, std::function<void()> job, std::function<void()> done) {
  parts_->worker_queue.add(to.connection_id, std::move(job), std::move(done));
}
BrokerFailures& Node::failures() {
  return *parts_->failures;
}
int32_t Node::broker_id() const {
  return config().is_broker ? config().node_id : -1;
}
int64_t Node::broker_epoch() const {
  return parts_->lifecycle->epoch();
}

void Node::count_errors(const ReplyTo& to, std::span<const int16_t> error_codes) {
  parts_->metrics->requests().count_errors(to, error_codes);
}

Writer Node::begin_reply(const ReplyTo& to) {
  Writer writer = parts_->server.take_writer(to.connection_id);
  (void)begin_frame(writer);
  encode_response_header(static_cast<ApiKey>(to.api_key), to.api_version, to.correlation_id,
                         writer);
  return writer;
}

void Node::finish_reply(const ReplyTo& to, Writer&& writer, const Result<>& encoded) {
  end_frame(writer, 0);
  if (!encoded || !writer.ok()) {
    const std::string why = encoded ? writer.error() : encoded.error().message;
    log_error("kafka.server.KafkaApis", "The answer to API {} v{} cannot be written: {}",
              to.api_key, to.api_version, why);
    close_connection(to, "its answer could not be written");
    return;
  }
  if (parts_->metrics) {
    parts_->metrics->requests().end(to);
  }
  if (to.connection_id == LocalCalls::connection_id) {
    parts_->local_calls.finish(to.sequence, writer.bytes().subspan(frame_size_bytes));
    return;
  }
  parts_->server.reply(to.connection_id, to.sequence, std::move(writer));
}

void Node::reply_frame(const ReplyTo& to, std::span<const uint8_t> frame) {
  Writer writer = parts_->server.take_writer(to.connection_id);
  (void)begin_frame(writer);
  writer.raw(frame);
  finish_reply(to, std::move(writer), {});
}

void Node::reply_nothing(const ReplyTo& to) {
  if (parts_->metrics) {
    parts_->metrics->requests().end(to);
  }
  parts_->server.reply_nothing(to.connection_id, to.sequence);
}

void Node::close_connection(const ReplyTo& to, std::string_view reason) {
  parts_->close_connection(to, reason);
}

Result<> Node::check_security(const BrokerConfig& changed) const {
  const SecuritySettings settings = TRY(read_security_settings(changed, parts_->security));
  return check_rotation(changed.inter_broker_listener_name, parts_->security, settings);
}

Caller* Node::connection(const ReplyTo& to) {
  return parts_->server.caller_of(to.connection_id);
}

}  // namespace kafka
