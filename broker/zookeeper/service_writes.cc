// Service: the queue of writes.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/zookeeper/service.h"

namespace kafka::zookeeper {

void Service::queue_create(uint64_t connection, const RequestHeader& header,
                           CreateRequest request) {
  if (request.flags == CreateRequest::sequential) {
    request.path += fmt::format("{:010}", sequential_znodes_++);
  } else if (request.flags != 0) {
    refuse(connection, header.xid, "an ephemeral znode",
           {Code::Unimplemented, std::string(only_kafkas_metadata)});
    return;
  }
  queue({connection, header, std::move(request.path), std::move(request.data)});
}

void Service::queue(Write write) {
  output_.actions.push_back({Action::Kind::Hold, write.connection});
  writes_.push_back(std::move(write));
  if (writes_.size() == 1) {
    run_writes();
  }
}

// Runs the queued writes until one has to wait for its operation.
void Service::run_writes() {
  while (!writes_.empty() && !begin(writes_.front())) {
    output_.actions.push_back({Action::Kind::Release, writes_.front().connection});
    writes_.pop_front();
  }
}

Code Service::precondition(const Write& write) const {
  if (!is_valid_path(write.path)) {
    return Code::BadArguments;
  }
  const Znode* znode = tree_.find(write.path);
  if (write.header.op != Op::SetData) {
    return znode == nullptr ? Code::Ok : Code::NodeExists;
  }
  if (znode == nullptr) {
    return Code::NoNode;
  }
  return write.version == any_version || write.version == znode->stat.version ? Code::Ok
                                                                              : Code::BadVersion;
}

// Starts a write. Returns true if it waits for an operation, or false if its response is already
// sent.
bool Service::begin(Write& write) {
  if (const Code code = precondition(write); code != Code::Ok) {
    reply(write.connection, write.header.xid, code);
    return false;
  }
  Result<Plan> plan = plan_write({image_, config_, settings_, tree_}, write.path, write.data);
  if (!plan) {
    respond_to_write(write, std::unexpected(plan.error()));
    return false;
  }
  for (const std::string& name : plan->dropped) {
    warn(write.connection,
         fmt::format("{} is left out of {}: Kafka 4 has no such setting", name, write.path));
  }
  if (auto* operation = std::get_if<Operation>(&plan->action)) {
    if (const auto* settings = std::get_if<BrokerSettings>(operation)) {
      write.settings = *settings;
    }
    output_.operation = std::move(*operation);
    return true;
  }
  if (const auto* pending = std::get_if<PendingConfig>(&plan->action)) {
    keep(*pending);
  }
  respond_to_write(write, {});
  return false;
}

// Keeps the configuration of a topic that does not exist yet, only as a znode. The number is
// limited, because a tool that fails before it creates the topic leaves the znode behind.
void Service::keep(const PendingConfig& pending) {
  const auto path_of = [&](const std::string& topic) {
    return fmt::format("{}/config/topics/{}", view_.chroot(), topic);
  };
  std::erase_if(pending_configs_, [&](const std::string& topic) {
    return topic == pending.topic || image_.topic(topic) != nullptr;
  });
  if (pending_configs_.size() == pending_configs_max) {
    tree_.remove(path_of(pending_configs_.front()));
    pending_configs_.pop_front();
  }
  pending_configs_.push_back(pending.topic);
  tree_.put(path_of(pending.topic), config_json(pending.config));
  fire_watches();
}

void Service::on_done(const Result<>& outcome, TimeMs now_ms) {
  Write write = std::move(writes_.front());
  writes_.pop_front();
  tree_.set_position(image_.offset(), now_ms.wall);
  if (outcome && write.settings) {
    settings_ = std::move(*write.settings);
    view_.show_settings(settings_);
    fire_watches();
  }
  respond_to_write(write, outcome);
  output_.actions.push_back({Action::Kind::Release, write.connection});
  run_writes();
}

// Sends a write's response. The znode may not exist, because some, such as a request to delete a
// topic, are only commands.
void Service::respond_to_write(const Write& write, const Result<>& outcome) {
  const auto [xid, op] = write.header;
  const Znode* znode = tree_.find(write.path);
  const Stat stat = znode == nullptr ? Stat{} : znode->stat;
  if (!outcome) {
    refuse(write.connection, xid,
           fmt::format("{} {}", op == Op::SetData ? "set" : "create", write.path),
           refusal_of(outcome.error()));
  } else if (op == Op::Create) {
    reply(write.connection, xid, Code::Ok, write.path);
  } else if (op == Op::Create2) {
    reply(write.connection, xid, Code::Ok, write.path, stat);
  } else {
    reply(write.connection, xid, Code::Ok, stat);
  }
}

}  // namespace kafka::zookeeper
