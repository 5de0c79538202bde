#include "labs/grader/story/access_marks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>
#include <variant>

#include "broker/core/security/acl.h"
#include "labs/grader/story/speakers.h"

namespace kraftlab {
namespace {

constexpr int64_t denial_again_us = 10'000'000;
constexpr size_t access_memory_max = 10'000;  // of each kind, in a live recording

// " --topic orders", or " --group 'a; b'": in a shell the value stays one word of text.
std::string acl_option(std::string_view option, std::string_view value) {
  const bool is_plain = !value.empty() && std::ranges::all_of(value, [](unsigned char letter) {
    return std::isalnum(letter) != 0 ||
           std::string_view("._-:").contains(static_cast<char>(letter));
  });
  std::string word;
  for (const char letter : value) {
    word += letter == '\'' ? std::string("'\\''") : std::string(1, letter);
  }
  return fmt::format(" --{}{}{}", option, value.starts_with('-') ? '=' : ' ',
                     is_plain ? word : "'" + word + "'");
}

std::string acl_resource_option(kafka::ResourceType type, std::string_view name) {
  using enum kafka::ResourceType;
  switch (type) {
    case Cluster:
      return " --cluster";
    case Group:
      return acl_option("group", name);
    case TransactionalId:
      return acl_option("transactional-id", name);
    case DelegationToken:
      return acl_option("delegation-token", name);
    case User:
      return acl_option("user-principal", name);
    default:
      return acl_option("topic", name);
  }
}

// Removes the ACL that denied it, or adds the one that is missing. Empty if no ACL can name just
// this, or if a name has characters that a terminal would obey.
std::string command_to_allow(const kafka::evidence::Denial& denial) {
  const auto operation = [](kafka::AclOperation which) {
    return acl_option("operation", kafka::in_pascal_case(kafka::name(which)));
  };
  std::string line = "kafka-acls.sh --bootstrap-server HOST:PORT --command-config admin.properties";
  if (const auto& acl = denial.acl) {
    const bool is_prefixed = acl->pattern_type == std::to_underlying(kafka::PatternType::Prefixed);
    line += " --remove" + acl_option("deny-principal", acl->principal) +
            acl_option("deny-host", acl->host) +
            operation(static_cast<kafka::AclOperation>(acl->operation)) +
            acl_resource_option(denial.resource_type, acl->resource_name) +
            (is_prefixed ? " --resource-pattern-type prefixed" : "");
  } else if (denial.resource_name.empty() || denial.resource_name == kafka::acl_wildcard ||
             denial.principal == kafka::any_user) {
    return "";
  } else {
    line += " --add" + acl_option("allow-principal", denial.principal) +
            operation(denial.operation) +
            acl_resource_option(denial.resource_type, denial.resource_name);
  }
  const auto is_control = [](unsigned char letter) { return std::iscntrl(letter) != 0; };
  return std::ranges::any_of(line, is_control) ? "" : line;
}

Mark denial_mark(int64_t time_us, const kafka::evidence::Denial& denial) {
  const std::string resource = fmt::format(
      "{} {}", kafka::in_pascal_case(kafka::name(denial.resource_type)), denial.resource_name);
  return {.time_us = time_us,
          .text = fmt::format("{} may not {} {}", denial.principal,
                              kafka::in_pascal_case(kafka::name(denial.operation)), resource),
          .more = denial.acl ? "denied by the ACL " + kafka::to_string(*denial.acl)
                             : "no ACL allows it",
          .icon = "denied",
          .is_bad = true,
          .command = command_to_allow(denial)};
}

bool is_graders_connection(const Model& piece, uint64_t connection) {
  const auto request = std::ranges::find(piece.requests, connection, &Fact::connection);
  return !piece.run.lab.empty() && request != piece.requests.end() &&
         request->sender == Sender::Grader;
}

Mark login_mark(const Event& event, std::string_view client) {
  const auto& login = std::get<kafka::evidence::Login>(event.state);
  return {.time_us = event.time_us,
          .text = fmt::format("{} logs in as {}", client, login.principal),
          .more = (login.sasl_mechanism.empty() ? "no SASL" : login.sasl_mechanism) + " · " +
                  (login.tls_version.empty() ? "no TLS" : login.tls_version),
          .is_minor = true};
}

}  // namespace

void AccessMarks::take(const Model& piece, std::span<const std::string> speakers,
                       std::vector<Mark>& marks) {
  if (std::max({unnamed_.size(), logins_.size(), denied_.size()}) > access_memory_max) {
    *this = {};
  }
  take_logins(piece, speakers, marks);
  for (const Event& event : piece.events) {
    const auto* denial = std::get_if<kafka::evidence::Denial>(&event.state);
    if (denial == nullptr) {
      continue;
    }
    Mark mark = denial_mark(event.time_us, *denial);
    if (is_graders_connection(piece, event.connection)) {  // a lab's intruder: nothing to repair
      mark.is_bad = false;
      mark.command.clear();
    }
    const auto [told, is_new] = denied_.try_emplace(mark.text + mark.more, event.time_us);
    if (is_new || event.time_us - told->second >= denial_again_us) {
      told->second = event.time_us;
      marks.push_back(std::move(mark));
    }
  }
}

void AccessMarks::take_logins(const Model& piece, std::span<const std::string> speakers,
                              std::vector<Mark>& marks) {
  for (const Event& event : piece.events) {
    if (std::holds_alternative<kafka::evidence::Login>(event.state)) {
      unnamed_.try_emplace(event.connection, event);
    }
  }
  for (size_t i = 0; i < piece.exchanges.size() && !unnamed_.empty(); ++i) {
    const auto login = unnamed_.extract(piece.exchanges[i].connection);
    if (login.empty() || !speakers[i].starts_with(client_speaker_prefix)) {
      continue;
    }
    Mark mark = login_mark(login.mapped(), speakers[i].substr(client_speaker_prefix.size()));
    if (logins_.insert(mark.text + mark.more).second) {
      marks.push_back(std::move(mark));
    }
  }
}

}  // namespace kraftlab
