#include "labs/console/cluster/schemas.h"

#include "labs/local/os/places.h"
#include "labs/schema_registry/store/wire_format.h"

namespace kraftlab::console {
namespace {

using schemas::Store;

constexpr size_t parsed_schemas_max = 200;

int32_t latest_of(const schemas::Subject& subject) {
  return subject.live.empty() ? subject.versions.rbegin()->first : *subject.live.rbegin();
}

schemas::VersionKey version_in(const Store& store, const std::string& name, int32_t number) {
  const schemas::Subject* subject = store.subject(name);
  if (subject == nullptr) {
    throw Refusal(404, fmt::format("there is no subject {}", name));
  }
  if (number != 0 && !subject->versions.contains(number)) {
    throw Refusal(404, fmt::format("the subject {} has no version {}", name, number));
  }
  return {name, number != 0 ? number : latest_of(*subject)};
}

json schema_at(const Store& store, const schemas::VersionKey& key) {
  const int32_t id = store.version(key)->id;
  const schemas::Schema& schema = store.schema(id)->schema;
  json references = json::array();
  for (const auto& [name, target] : schema.references) {
    references.push_back(
        {{"name", name}, {"subject", target.subject}, {"version", target.version}});
  }
  return {{"version", key.version},
          {"id", id},
          {"type", schema.type},
          {"text", schema.text},
          {"references", references}};
}

schemas::Checked<schemas::CodecMessage> parse_request(const Store& store, int32_t id) {
  const schemas::Schema& schema = store.schema(id)->schema;
  const schemas::Sources sources = TRY(store.sources_of(schema));
  schemas::CodecMessage request = {"parse", std::to_string(id), schema.type, schema.text};
  for (const auto& [name, text] : sources.referenced) {
    request.insert(request.end(), {name, text});
  }
  return request;
}

}  // namespace

schemas::Checked<> Schemas::start_codec() {
  const std::string program = program_beside("kraftlab-registry");
  if (::access(program.c_str(), X_OK) != 0) {
    return schemas::invalid(
        "kraftlab-registry is not built yet: try again when the build has finished");
  }
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return schemas::invalid("cannot start {}: {}", program, std::generic_category().message(errno));
  }
  Descriptor own(ends[0]);
  const Descriptor of_child(ends[1]);
  auto process = Process::start({.arguments = {program, "--tool", "codec"}, .input = ends[1]});
  if (!process) {
    return std::unexpected(process.error().message);
  }
  codec_.emplace(Codec{std::move(own), std::move(*process)});
  return {};
}

schemas::Checked<std::string> Schemas::ask_codec(const schemas::CodecMessage& request) {
  if (!codec_) {
    TRY(start_codec());
  }
  TRY(schemas::send_codec_message(codec_->socket.get(), request));
  auto response = TRY(schemas::receive_codec_message(codec_->socket.get()));
  if (response.at(0) != "ok") {
    return std::unexpected(response.at(1));
  }
  return std::move(response.at(1));
}

const schemas::Checked<bool>& Schemas::read_topic() {
  if (!has_topic_) {
    auto read = replica_.catch_up();
    read = read ? read
                : replica_.catch_up();  // the first try may only learn that the leader has changed
    has_topic_ = read.has_value();
    if (!read && read.error().code != kafka::ErrorCode::UnknownTopicOrPartition) {
      has_topic_ = schemas::invalid("the topic {} cannot be read: {}", schemas::usual_topic,
                                    read.error().message);
    }
  }
  return *has_topic_;
}

bool Schemas::has_topic() {
  if (!read_topic()) {
    throw Refusal(503, read_topic().error());
  }
  return *read_topic();
}

json Schemas::list() {
  json subjects = json::array();
  if (has_topic()) {
    replica_.with_store([&](const Store& store) {
      for (const auto& [name, subject] : store.subjects()) {
        const int32_t id = subject.versions.at(latest_of(subject)).id;
        subjects.push_back({{"name", name},
                            {"type", store.schema(id)->schema.type},
                            {"version", latest_of(subject)},
                            {"id", id},
                            {"level", store.level_of(name).name},
                            {"deleted", subject.live.empty()}});
      }
    });
  }
  return {{"registry", has_topic()}, {"subjects", std::move(subjects)}};
}

json Schemas::describe(const std::string& subject, int32_t version) {
  if (!has_topic()) {
    throw Refusal(404, fmt::format("there is no subject {}", subject),
                  lab_advice("start a registry: ./lab up --registry"));
  }
  return replica_.with_store([&](const Store& store) -> json {
    const schemas::VersionKey key = version_in(store, subject, version);
    json versions = json::array();
    int32_t before = 0;
    for (const auto& [number, one] : store.subject(subject)->versions) {
      versions.push_back({{"version", number}, {"id", one.id}, {"deleted", one.is_deleted}});
      before = number < key.version ? number : before;
    }
    return {{"name", subject},
            {"level", store.level_of(subject).name},
            {"versions", std::move(versions)},
            {"shown", schema_at(store, key)},
            {"before", before == 0 ? json() : schema_at(store, {subject, before})}};
  });
}

const Schemas::Known* Schemas::known(int32_t id) {
  if (!known_.contains(id)) {
    if (known_.size() == parsed_schemas_max) {
      known_.clear();
      codec_.reset();
    }
    replica_.with_store([&](const Store& store) {
      if (const schemas::StoredSchema* stored = store.schema(id)) {
        const auto own = stored->versions.lower_bound({topic_ + "-"});
        const bool has_own =
            own != stored->versions.end() && own->subject.starts_with(topic_ + "-");
        const auto& [subject, version] = has_own ? *own : *stored->versions.begin();
        const auto request = parse_request(store, id);
        known_.emplace(id, Known{{{"id", id},
                                  {"type", stored->schema.type},
                                  {"subject", subject},
                                  {"version", version}},
                                 request ? ask_codec(*request) : std::unexpected(request.error()),
                                 store.is_legacy(id)});
      }
    });
  }
  return known_.contains(id) ? &known_.at(id) : nullptr;
}

std::optional<Schemas::Decoded> Schemas::decode(std::optional<kafka::BytesView> bytes) {
  const auto frame = schemas::unframed(kafka::text_of(bytes.value_or(kafka::BytesView())));
  if (!frame || frame->id <= 0 || read_topic() == false) {
    return std::nullopt;
  }
  const Known* schema = known(frame->id);
  if (schema == nullptr) {
    return read_topic()
               ? std::nullopt
               : std::optional(Decoded{{{"id", frame->id}}, std::unexpected(read_topic().error())});
  }
  const char* verb = schema->is_legacy ? "decode-legacy" : "decode";
  return Decoded{schema->about, schema->parsed ? ask_codec({verb, std::to_string(frame->id),
                                                            std::string(frame->payload)})
                                               : std::unexpected(schema->parsed.error())};
}

std::string Schemas::encode(const json& wanted) {
  const json message = wanted.value("message", json(""));
  if (!wanted.at("subject").is_string() || !wanted.value("json", json()).is_string() ||
      !message.is_string()) {
    throw Refusal(400, R"(a value with a schema is {"subject": "NAME", "json": "TEXT"})");
  }
  const auto version =
      wanted.contains("version") ? number_field(wanted, "version", 1, INT32_MAX) : 0;
  const json shown =
      describe(wanted["subject"].get<std::string>(), static_cast<int32_t>(version)).at("shown");
  const auto id = shown.at("id").get<int32_t>();
  const Known* schema = known(id);
  if (schema == nullptr || !schema->parsed) {
    throw Refusal(409, fmt::format("schema {} cannot be used: {}", id,
                                   schema == nullptr ? "it was deleted" : schema->parsed.error()));
  }
  const auto payload = ask_codec({"encode", std::to_string(id), wanted["json"].get<std::string>(),
                                  message.get<std::string>()});
  if (!payload) {
    throw Refusal(400, payload.error(),
                  fmt::format("write JSON that fits version {} of its subject",
                              shown.at("version").get<int32_t>()));
  }
  return schemas::framed(id, *payload);
}

}  // namespace kraftlab::console
