#include "broker/core/replica/fetch_sessions.h"

#include <utility>

#include "broker/core/replica/fetch_session_epoch.h"

namespace kafka {

namespace {

constexpr int64_t eviction_ms = 120'000;
constexpr int16_t topic_ids_since = 13;

// What a session keeps of a partition: its entry in a list and in an index, as measured.
size_t bytes_of(const std::string& topic) {
  constexpr size_t entry_bytes = 232;
  constexpr size_t name_inside = 15;  // longer names have memory of their own
  return entry_bytes + (topic.size() > name_inside ? topic.size() + 16 : 0);
}

template <class Function>
void for_each_wanted(const FetchRequest& request, Function&& function) {
  for (const FetchRequest::FetchTopic& topic : request.topics) {
    for (const FetchRequest::FetchPartition& partition : topic.partitions) {
      function(FetchKey{topic.topic_id, topic.topic, partition.partition}, partition);
    }
  }
}

size_t changes_in(const FetchRequest& request) {
  size_t changes = 0;
  for (const FetchRequest::FetchTopic& topic : request.topics) {
    changes += topic.partitions.size();
  }
  for (const FetchRequest::ForgottenTopic& topic : request.forgotten_topics_data) {
    changes += topic.partitions.size();
  }
  return changes;
}

FetchContext refused(ErrorCode error) {
  FetchContext context;
  context.error = error;
  return context;
}

}  // namespace

FetchContext FetchSessions::begin(const FetchRequest& request, int16_t version, int64_t now_ms,
                                  const FetchReader& reader) {
  if (request.session_epoch == final_fetch_epoch || request.session_epoch == initial_fetch_epoch) {
    if (request.session_id != 0) {
      end(request.session_id);
    }
    return begin_full(request, version, now_ms, request.session_epoch == initial_fetch_epoch,
                      reader);
  }
  return go_on(request, version, now_ms, reader);
}

size_t FetchSessions::add_items(const FetchRequest& request, FetchContext& context) {
  size_t bytes = 0;
  for_each_wanted(request, [&](FetchKey key, const FetchRequest::FetchPartition& partition) {
    bytes += bytes_of(key.topic);
    context.items.push_back({std::move(key), partition, {}});
  });
  return bytes;
}

FetchContext FetchSessions::begin_full(const FetchRequest& request, int16_t version, int64_t now_ms,
                                       bool wants_session, const FetchReader& reader) {
  FetchContext context;
  size_t count = 0;
  for (const FetchRequest::FetchTopic& topic : request.topics) {
    count += topic.partitions.size();
  }
  context.items.reserve(count);
  const size_t bytes = add_items(request, context);
  if (!wants_session || !make_room({reader, context.items.size(), bytes}, now_ms)) {
    return context;
  }
  const int32_t id = new_id();
  Session& session = sessions_[id];
  session.id = id;
  session.by_topic_id = version >= topic_ids_since;
  session.reader = reader;
  session.created_ms = session.last_used_ms = now_ms;
  session.use = by_use_.insert(by_use_.end(), id);
  session.by_key.reserve(count);
  update(session, request);
  context.session_id = id;
  return context;
}

void FetchSessions::extend(FetchContext& context, const FetchRequest& request, int64_t now_ms) {
  const size_t bytes = add_items(request, context);
  const auto found = sessions_.find(context.session_id);
  if (found == sessions_.end()) {
    context.session_id = 0;  // none, or it gave way meanwhile
    return;
  }
  Session& session = found->second;
  if (make_room({session.reader, context.items.size(), bytes, session.id}, now_ms)) {
    update(session, request);
  } else {
    end(session.id);
    context.session_id = 0;
  }
}

FetchContext FetchSessions::go_on(const FetchRequest& request, int16_t version, int64_t now_ms,
                                  const FetchReader& reader) {
  const auto found = sessions_.find(request.session_id);
  if (found == sessions_.end()) {
    return refused(ErrorCode::FetchSessionIdNotFound);
  }
  Session& session = found->second;
  if (request.session_epoch != session.next_epoch) {
    return refused(ErrorCode::InvalidFetchSessionEpoch);
  }
  if (session.by_topic_id != (version >= topic_ids_since)) {
    return refused(ErrorCode::FetchSessionTopicIdError);
  }
  if (changes_in(request) > changes_max) {
    end(session.id);
    return refused(ErrorCode::FetchSessionIdNotFound);
  }
  if (session.reader.client.connection_id != reader.client.connection_id) {  // it reconnected
    shares_.remove(session.reader.client, session.bytes);
    shares_.add(reader.client, session.bytes);
    session.reader.client = reader.client;
  }
  session.next_epoch = fetch_epoch_after(session.next_epoch);
  session.last_used_ms = now_ms;
  by_use_.splice(by_use_.end(), by_use_, session.use);
  update(session, request);
  FetchContext context;
  if (session.entries.empty()) {
    end(session.id);
    return context;
  }
  // A session that outgrew what there is ends with this answer, which names all that it had.
  const bool may_stay = bytes() <= bytes_max ||
                        make_room({session.reader, session.entries.size(), 0, session.id}, now_ms);
  context.session_id = may_stay ? session.id : 0;
  context.incremental = may_stay;
  context.items.reserve(session.entries.size());
  for (const Entry& entry : session.entries) {
    context.items.push_back(
        {entry.key, entry.wanted, {}, entry.told_high_watermark, entry.told_log_start_offset});
  }
  if (!may_stay) {
    end(session.id);
  }
  return context;
}

void FetchSessions::update(Session& session, const FetchRequest& request) {
  const size_t before = session.bytes;
  for_each_wanted(request, [&](FetchKey key, const FetchRequest::FetchPartition& partition) {
    if (const auto known = session.by_key.find(key); known != session.by_key.end()) {
      (*known)->wanted = partition;
      return;
    }
    session.bytes += bytes_of(key.topic);
    session.by_key.insert(
        session.entries.insert(session.entries.end(), {std::move(key), partition}));
  });
  shares_.add(session.reader.client, session.bytes - before);
  forget(session, request);
}

void FetchSessions::forget(Session& session, const FetchRequest& request) {
  for (const FetchRequest::ForgottenTopic& topic : request.forgotten_topics_data) {
    for (const int32_t partition : topic.partitions) {
      const auto known = session.by_key.find(FetchKey{topic.topic_id, topic.topic, partition});
      if (known != session.by_key.end()) {
        const size_t bytes = bytes_of(topic.topic);
        session.bytes -= bytes;
        shares_.remove(session.reader.client, bytes);
        const Entries::iterator entry = *known;
        session.by_key.erase(known);
        session.entries.erase(entry);
      }
    }
  }
}

void FetchSessions::finish(FetchContext& context) {
  const auto found = sessions_.find(context.session_id);
  if (found == sessions_.end()) {
    return;  // none, or it gave way meanwhile: the answer is complete without it
  }
  Session& session = found->second;
  std::erase_if(context.items, [&](const FetchItem& item) {
    const auto known = session.by_key.find(item.key);
    if (known == session.by_key.end()) {
      return false;
    }
    const Entries::iterator entry = *known;
    const FetchResponse::PartitionData& data = item.data;
    const bool failed = data.error_code != 0;
    const bool news = failed || !data.records.empty() || data.diverging_epoch.epoch != -1 ||
                      data.preferred_read_replica != -1 ||
                      data.high_watermark != entry->told_high_watermark ||
                      data.log_start_offset != entry->told_log_start_offset;
    // After an error the next answer without one is news again.
    entry->told_high_watermark = failed ? -1 : data.high_watermark;
    entry->told_log_start_offset = failed ? -1 : data.log_start_offset;
    if (!data.records.empty()) {
      session.entries.splice(session.entries.end(), session.entries, entry);
    }
    return context.incremental && !news;
  });
}

// --- who gives way

bool FetchSessions::is_abandoned(const Session& session) const {
  return is_connected_ && !is_connected_(session.reader.client.connection_id);
}

bool FetchSessions::gives_way(const Session& session, const Newcomer& newcomer,
                              int64_t now_ms) const {
  const bool to_follower = newcomer.reader.is_follower;
  if (session.id == newcomer.id || (session.reader.is_follower && !to_follower)) {
    return false;
  }
  if (to_follower && !session.reader.is_follower) {
    return true;
  }
  return is_abandoned(session) || now_ms - session.last_used_ms > eviction_ms ||
         (now_ms - session.created_ms > eviction_ms &&
          session.entries.size() < newcomer.partitions);
}

// The one idle for two minutes goes first, then the smallest of those that may be replaced.
const FetchSessions::Session* FetchSessions::dispensable(const Newcomer& newcomer,
                                                         int64_t now_ms) const {
  const Session& oldest = sessions_.at(by_use_.front());
  if (now_ms - oldest.last_used_ms > eviction_ms && gives_way(oldest, newcomer, now_ms)) {
    return &oldest;
  }
  const Session* chosen = nullptr;
  for (const int32_t id : by_use_) {
    const Session& session = sessions_.at(id);
    if (gives_way(session, newcomer, now_ms) &&
        (chosen == nullptr || session.entries.size() < chosen->entries.size())) {
      chosen = &session;
    }
  }
  return chosen;
}

// Of the client that keeps too much, the one it used longest ago.
const FetchSessions::Session* FetchSessions::of_larger_client(const Newcomer& newcomer) const {
  const auto client = shares_.gives_way_to(newcomer.reader.client, newcomer.bytes);
  for (const int32_t id : by_use_) {
    const Session& session = sessions_.at(id);
    if (client && session.reader.client == *client && id != newcomer.id &&
        (!session.reader.is_follower || newcomer.reader.is_follower)) {
      return &session;
    }
  }
  return nullptr;
}

bool FetchSessions::make_room(const Newcomer& newcomer, int64_t now_ms) {
  if (slots_ == 0 || newcomer.bytes > bytes_max) {
    return false;
  }
  const size_t slots = newcomer.id == 0 ? slots_ - 1 : slots_;
  while (sessions_.size() > slots || bytes() + newcomer.bytes > bytes_max) {
    const Session* chosen = dispensable(newcomer, now_ms);
    if (chosen == nullptr) {
      chosen = of_larger_client(newcomer);
    }
    if (chosen == nullptr) {
      return false;
    }
    end(chosen->id);
  }
  return true;
}

void FetchSessions::end(int32_t session_id) {
  if (const auto found = sessions_.find(session_id); found != sessions_.end()) {
    shares_.remove(found->second.reader.client, found->second.bytes);
    by_use_.erase(found->second.use);
    sessions_.erase(found);
  }
}

int32_t FetchSessions::new_id() {
  for (;;) {
    const auto id = static_cast<int32_t>(1 + random_.below(INT32_MAX - 1));
    if (!sessions_.contains(id)) {
      return id;
    }
  }
}

}  // namespace kafka
