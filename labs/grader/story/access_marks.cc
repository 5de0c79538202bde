#include "labs/grader/story/access_marks.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "broker/core/security/acl.h"
#include "labs/grader/story/participants.h"

namespace kraftlab {
namespace {

constexpr int64_t denial_again_us = 10'000'000;
// The limit on remembered logins, and on remembered denials, in a live recording.
constexpr size_t access_memory_max = 10'000;

Mark denial_mark(int64_t time_us, const kafka::evidence::Denial& denial) {
  const std::string resource = fmt::format(
      "{} {}", kafka::in_pascal_case(kafka::name(denial.resource_type)), denial.resource_name);
  return {.time_us = time_us,
          .text = fmt::format("{} may not {} {}", denial.principal,
                              kafka::in_pascal_case(kafka::name(denial.operation)), resource),
          .more = denial.acl ? "denied by the ACL " + kafka::to_string(*denial.acl)
                             : "no ACL allows it",
          .icon = "denied",
          .is_bad = true};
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
  advice_.take(piece, speakers);
  for (const Event& event : piece.events) {
    const auto* denial = std::get_if<kafka::evidence::Denial>(&event.state);
    if (denial == nullptr) {
      continue;
    }
    Mark mark = denial_mark(event.time_us, *denial);
    // The denial of a lab's own intruder is intended, so it needs no repair.
    if (is_graders_connection(piece, event.connection)) {
      mark.is_bad = false;
    } else {
      mark.command = advice_.command_for(*denial, event.connection).line();
    }
    const auto [told, is_new] =
        denied_.try_emplace(mark.text + mark.more + mark.command, event.time_us);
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
