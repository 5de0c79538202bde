#include "broker/core/controller/client_quotas.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>

#include "broker/base/java_order.h"

namespace kafka {
namespace {

constexpr std::string_view user = "user";
constexpr std::string_view client_id = "client-id";
constexpr std::string_view ip = "ip";

std::unexpected<Error> invalid_quota(std::string message) {
  return fail(ErrorCode::InvalidRequest, std::move(message));
}

// ClientQuotaEntity.hashCode().
int32_t java_hash_of(const QuotaEntity& entity) {
  uint32_t hash = 31;
  for (const auto& [type, name] : entity) {
    hash += static_cast<uint32_t>(java_hash(type) ^ (name ? java_hash(*name) : 0));
  }
  return static_cast<int32_t>(hash);
}

// --- Describe ---

// Apache Kafka's image keeps `size` keys in the smallest table that holds them. Those that were set
// together come into it from a table of the usual size.
using Place = std::tuple<uint32_t, int64_t, uint32_t>;
Place place_in_image(int32_t hash, size_t size, int64_t set_at) {
  return {java_map_place(hash, size, 1), set_at, java_map_place(hash, 0)};
}

template <class T>
std::vector<T> in_order(std::multimap<Place, T> placed) {
  std::vector<T> items;
  for (auto& [place, item] : placed) {
    items.push_back(std::move(item));
  }
  return items;
}

enum class Match : int8_t { Exact = 0, Default = 1, Specified = 2 };

// What an entity must have: a type with this name (null: the default), or with any.
struct Filter {
  std::map<std::string, std::optional<std::string>> exact;
  std::set<std::string> any;
  bool strict = false;

  bool has(std::string_view type) const {
    return exact.contains(std::string(type)) || any.contains(std::string(type));
  }

  bool matches(const QuotaEntity& entity) const {
    const auto name_of = [&](const std::string& type) {
      return std::ranges::find(entity, type, &QuotaEntity::value_type::first);
    };
    const bool all_exact = std::ranges::all_of(exact, [&](const auto& wanted) {
      const auto found = name_of(wanted.first);
      return found != entity.end() && found->second == wanted.second;
    });
    const bool all_any = std::ranges::all_of(
        any, [&](const std::string& type) { return name_of(type) != entity.end(); });
    return all_exact && all_any && (!strict || entity.size() == exact.size() + any.size());
  }
};

Result<> add_component(const DescribeClientQuotasRequest::ComponentData& component,
                       Filter& filter) {
  const std::string& type = component.entity_type;
  if (type.empty()) {
    return invalid_quota("Invalid empty entity type.");
  }
  if (filter.has(type)) {
    return invalid_quota(
        fmt::format("Entity type {} cannot appear more than once in the filter.", type));
  }
  if (type != user && type != client_id && type != ip) {
    return fail(ErrorCode::UnsupportedVersion, fmt::format("Unsupported entity type {}.", type));
  }
  switch (static_cast<Match>(component.match_type)) {
    case Match::Exact:
      if (!component.match) {
        return invalid_quota("Request specified MATCH_TYPE_EXACT, but set match string to null.");
      }
      filter.exact[type] = component.match;
      return {};
    case Match::Default:
      if (component.match) {
        return invalid_quota(
            "Request specified MATCH_TYPE_DEFAULT, but also specified a match string.");
      }
      filter.exact[type] = std::nullopt;
      return {};
    case Match::Specified:
      if (component.match) {
        return invalid_quota(
            "Request specified MATCH_TYPE_SPECIFIED, but also specified a match string.");
      }
      filter.any.insert(type);
      return {};
  }
  return invalid_quota(fmt::format("Unknown match type {}", component.match_type));
}

Result<Filter> filter_of(const DescribeClientQuotasRequest& request) {
  Filter filter;
  filter.strict = request.strict;
  for (const auto& component : request.components) {
    TRY(add_component(component, filter));
  }
  if (filter.has(ip) && (filter.has(user) || filter.has(client_id))) {
    return invalid_quota(
        "Invalid entity filter component combination: ip does not go with user or "
        "client-id.");
  }
  return filter;
}

// --- Alter ---

using Entry = AlterClientQuotasRequest::EntryData;
using Kinds = std::set<std::string_view>;

Result<> check_value(const std::string& key, double value, bool of_ip) {
  const auto* known = std::ranges::find(quota_keys, key, &QuotaKey::name);
  if (known == std::end(quota_keys) || known->of_ip != of_ip) {
    return invalid_quota("Invalid configuration key " + key);
  }
  if (!std::isfinite(value)) {
    return invalid_quota(fmt::format("Quota {} must be a finite number", key));
  }
  if (value <= 0) {
    return invalid_quota(fmt::format("Quota {} must be greater than 0", key));
  }
  if (known->type == ConfigType::Double) {
    return {};
  }
  const bool is_integer = known->type == ConfigType::Int;
  if (value > (is_integer ? static_cast<double>(INT32_MAX) : static_cast<double>(INT64_MAX))) {
    return invalid_quota(fmt::format("Proposed value for {} is too large for {}.", key,
                                     is_integer ? "an INT" : "a LONG"));
  }
  if (std::abs(std::fmod(value, 1.0)) > 1e-6) {
    return invalid_quota(key + " cannot be a fractional value.");
  }
  return {};
}

Result<QuotaEntity> entity_of(const Entry& entry) {
  QuotaEntity entity;
  Kinds kinds;
  for (const auto& part : entry.entity) {
    if (!kinds.insert(part.entity_type).second) {
      return invalid_quota("Invalid client quota entity, duplicate entity entry " +
                           part.entity_type);
    }
    if (part.entity_type != user && part.entity_type != client_id && part.entity_type != ip) {
      return invalid_quota("Unhandled client quota entity type: " + part.entity_type);
    }
    if (part.entity_name && part.entity_name->empty()) {
      return invalid_quota(fmt::format("Empty {} not supported", part.entity_type));
    }
    entity.emplace_back(part.entity_type, part.entity_name);
  }
  if (entity.empty()) {
    return invalid_quota("Invalid empty client quota entity");
  }
  if (kinds.contains(ip) && kinds.size() > 1) {
    return invalid_quota(
        "Invalid quota entity combination: ip does not go with user or client-id.");
  }
  std::ranges::sort(entity);
  return entity;
}

Result<> add_changes(const Entry& entry, const QuotaEntity& entity,
                     const std::map<std::string, double>& current,
                     std::vector<MetadataRecord>& records) {
  const bool of_ip = entity.front().first == ip;
  std::set<std::string_view> keys;
  for (const auto& op : entry.ops) {
    if (!keys.insert(op.key).second) {
      return invalid_quota("Duplicate quota key " + op.key);
    }
    const auto now = current.find(op.key);
    if (op.remove ? now == current.end() : now != current.end() && now->second == op.value) {
      continue;
    }
    TRY(op.remove ? Result<>() : check_value(op.key, op.value, of_ip));
    ClientQuotaRecord record;
    for (const auto& [type, name] : entity) {
      auto& part = record.entity.emplace_back();
      part.entity_type = type;
      part.entity_name = name;
    }
    record.key = op.key;
    record.value = op.remove ? 0 : op.value;
    record.remove = op.remove;
    records.emplace_back(std::move(record));
  }
  return {};
}

Result<> alter(const Entry& entry, const MetadataImage& image, std::set<QuotaEntity>& seen,
               std::vector<MetadataRecord>& records) {
  const auto entity = TRY(entity_of(entry));
  if (!seen.insert(entity).second) {
    return invalid_quota("Ignoring duplicate entity");
  }
  static const std::map<std::string, double> none;
  const auto current = image.client_quotas().find(entity);
  std::vector<MetadataRecord> changes;
  TRY(add_changes(entry, entity, current == image.client_quotas().end() ? none : current->second,
                  changes));
  std::ranges::move(changes, std::back_inserter(records));
  return {};
}

}  // namespace

DescribeClientQuotasResponse describe_client_quotas(const MetadataImage& image,
                                                    const DescribeClientQuotasRequest& request) {
  DescribeClientQuotasResponse response;
  response.error_message = std::nullopt;
  const auto filter = filter_of(request);
  if (!filter) {
    response.error_code = static_cast<int16_t>(filter.error().code);
    response.error_message = filter.error().message;
    response.entries = std::nullopt;
    return response;
  }
  std::multimap<Place, DescribeClientQuotasResponse::EntryData> entries;
  for (const auto& [entity, quotas] : image.client_quotas()) {
    if (!filter->matches(entity)) {
      continue;
    }
    DescribeClientQuotasResponse::EntryData entry;
    for (const auto& [type, name] : entity) {
      entry.entity.push_back({type, name});
    }
    std::multimap<Place, DescribeClientQuotasResponse::ValueData> values;
    for (const auto& [key, value] : quotas) {
      values.insert({place_in_image(java_hash(key), quotas.size(), image.quota_set_at(entity, key)),
                     {key, value}});
    }
    entry.values = in_order(std::move(values));
    entries.emplace(place_in_image(java_hash_of(entity), image.client_quotas().size(),
                                   image.quota_set_at(entity, "")),
                    std::move(entry));
  }
  response.entries = in_order(std::move(entries));
  return response;
}

QuotaAlteration alter_client_quotas(const MetadataImage& image,
                                    const AlterClientQuotasRequest& request) {
  QuotaAlteration decision;
  std::set<QuotaEntity> seen;
  for (const Entry& entry : request.entries) {
    auto& answer = decision.reply.entries.emplace_back();
    answer.error_message = std::nullopt;
    for (const auto& part : entry.entity) {
      answer.entity.push_back({part.entity_type, part.entity_name});
    }
    if (auto done = alter(entry, image, seen, decision.records); !done) {
      answer.error_code = static_cast<int16_t>(done.error().code);
      answer.error_message = std::move(done.error().message);
    }
  }
  if (request.validate_only) {
    decision.records.clear();
  }
  return decision;
}

void order_results(AlterClientQuotasResponse& reply) {
  using EntryResult = AlterClientQuotasResponse::EntryData;
  std::vector<std::pair<int32_t, EntryResult*>> results;  // each entity once, with its hash
  std::map<QuotaEntity, EntryResult*> first;
  for (EntryResult& result : reply.entries) {
    std::ranges::stable_sort(result.entity, {}, [size = result.entity.size()](const auto& part) {
      return java_map_place(java_hash(part.entity_type), size, 1);
    });
    QuotaEntity entity;
    for (const auto& part : result.entity) {
      entity.emplace_back(part.entity_type, part.entity_name);
    }
    if (const auto [known, is_new] = first.try_emplace(entity, &result); is_new) {
      results.emplace_back(java_hash_of(entity), &result);
    } else if (result.error_code != 0) {
      *known->second = std::move(result);
    }
  }
  std::multimap<Place, EntryResult> placed;
  for (const auto& [hash, result] : results) {
    placed.emplace(Place{java_map_place(hash, results.size()), 0, 0}, std::move(*result));
  }
  reply.entries = in_order(std::move(placed));
}

}  // namespace kafka
