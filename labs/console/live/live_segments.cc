#include "labs/console/live/live_segments.h"

#include "broker/evidence/state.h"

namespace kraftlab::console {

void LiveSegments::add_to(json& topic, const std::filesystem::path& folder) {
  if (folder.empty()) {
    return;
  }
  const std::scoped_lock lock(mutex_);
  read(folder);
  for (json& partition : topic["partitions"]) {
    const auto found =
        bases_.find({partition["leader"].get<int>(), topic["topic_id"].get<std::string>(),
                     partition["index"].get<int32_t>()});
    if (found != bases_.end()) {
      partition["segments"] = found->second;
    }
  }
}

// Each part of a recording begins with all layouts, so after a pause the newest part is enough.
void LiveSegments::read(const std::filesystem::path& folder) {
  namespace evidence = kafka::evidence;
  const auto now = std::chrono::steady_clock::now();
  if (!watch_ || now - read_at_ > std::chrono::seconds(10)) {
    watch_.emplace(folder, 0);
    bases_.clear();
  }
  read_at_ = now;
  for (bool has_more = true; has_more; has_more = watch_->has_more()) {
    for (const evidence::Entry& entry : watch_->take()) {
      if (entry.type != evidence::Type::Event ||
          evidence::kind_of(entry.text).is != evidence::StateKind::Is::Layout) {
        continue;
      }
      const auto state = evidence::decode_state(entry.text);
      if (const auto* layout = state ? std::get_if<evidence::PartitionLayout>(&*state) : nullptr) {
        bases_[{evidence::node_of(entry.connection), layout->topic_id.to_string(),
                layout->partition.partition}] = layout->segments;
      }
    }
  }
}

}  // namespace kraftlab::console
