// Why a client does not get to its work: wrong-security-protocol, authentication-failed and
// advertised-address.
#include <algorithm>

#include "broker/core/lost_clients.h"
#include "broker/evidence/wrong_protocol.h"
#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/model/access_view.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/error_codes.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::ApiKey;
using Route = std::pair<std::string, std::string>;  // a client's host, and the listener

ApiKey api_of(const Exchange* exchange) {
  return static_cast<ApiKey>(exchange->header.api_key);
}

bool is_past_login(const Exchange* exchange) {
  const ApiKey api = api_of(exchange);
  return api != ApiKey::ApiVersions && api != ApiKey::SaslHandshake &&
         api != ApiKey::SaslAuthenticate;
}

bool was_served(const Connection& connection) {
  return std::ranges::any_of(connection.exchanges, [](const Exchange* exchange) {
    return exchange->response && is_past_login(exchange);
  });
}

// Explains why a connection was never served. `last` is its last request, with the error of its
// authentication.
std::optional<Diagnosis> failed_login(const Traffic& traffic, const Fact& last, bool needs_sasl) {
  const Connection& connection = traffic.connection(last);
  const std::string who = last.frame != 0 ? "Client " + in_backticks(last.client_id)
                                          : "A client at " + in_backticks(connection.host);
  const auto mismatch = [&](std::string_view did, std::string_view is, const std::string& remedy) {
    return Diagnosis("wrong-security-protocol", problem, "security.md", {last})
        .titled("{} {}, but the listener {} {}.", who, did, in_backticks(connection.listener), is)
        .saying("{}", remedy + " Alternatively, connect to another listener's port.");
  };
  // The broker has not read a request of such a client, so its library is unknown.
  const auto switch_tls = [](std::string_view state, std::string_view protocol) {
    return fmt::format(
        "Turn TLS {} in the client. In Java and librdkafka, set `security.protocol` to {}.", state,
        protocol);
  };
  if (connection.first_byte == kafka::evidence::unexpected_tls.first_byte) {
    return mismatch("uses TLS", "does not",
                    switch_tls("off", needs_sasl ? "`SASL_PLAINTEXT`" : "`PLAINTEXT`"));
  }
  if (connection.first_byte == kafka::evidence::unexpected_plaintext.first_byte) {
    return mismatch("uses no TLS", "requires it",
                    switch_tls("on", needs_sasl ? "`SASL_SSL`" : "`SSL` or `SASL_SSL`"));
  }
  if (has_error(last, kafka::ErrorCode::IllegalSaslState)) {
    return mismatch("uses SASL", "does not", remedy_text(Remedy::DisableSasl, connection.library));
  }
  if (last.error > 0) {
    return Diagnosis("authentication-failed", problem, "security.md", {last})
        .titled("{} could not authenticate.", who)
        .saying("{}", has_error(last, kafka::ErrorCode::UnsupportedSaslMechanism)
                          ? "The listener does not offer its SASL mechanism. Choose one of the "
                            "broker's `sasl.enabled.mechanisms`."
                          : "Check its user name and password, and that the user has credentials "
                            "for this SASL mechanism.");
  }
  const auto& all = connection.exchanges;
  if (needs_sasl && !connection.is_open() && std::ranges::any_of(all, is_past_login) &&
      all.front()->sequence == 0 && std::ranges::count(all, ApiKey::SaslHandshake, api_of) == 0) {
    return mismatch("did not authenticate", "requires SASL",
                    remedy_text(Remedy::EnableSasl, connection.library));
  }
  return std::nullopt;
}

// The failed connections of one client to one listener.
struct FailedLogins {
  std::optional<Diagnosis> latest;
  int64_t last_us = 0;
  int64_t pause_us = 0;  // The longest pause between two attempts.
};

// A client that fails before its first request has no id, so a later connection from its host may be
// the corrected client or another one. A client that keeps failing has not been corrected.
void note_correction(const Traffic& traffic, FailedLogins& failed) {
  constexpr int64_t doubt_us = 120 * second_us;
  Diagnosis& one = *failed.latest;
  const Fact& last = one.proof.back();
  bool has_successor = false;
  for (const auto& [id, other] : traffic.connections) {
    has_successor = has_successor ||
                    (other.opened_us > failed.last_us &&
                     other.host == traffic.connection(last).host && was_served(other) &&
                     (last.frame == 0 || client_name(traffic.model.fact_of(*other.exchanges[0])) ==
                                             client_name(last)));
  }
  const int64_t silence_us = traffic.recording.to_us - failed.last_us;
  if (!has_successor || (traffic.recording.is_live && silence_us < 3 * failed.pause_us)) {
    return;
  }
  one.is_past = last.frame != 0 || silence_us > doubt_us;
  if (!one.is_past) {
    one.is_problem = false;
    one.text += " A client from that host has connected since, so you may have fixed this.";
  }
}

void failed_logins(const Traffic& traffic, Diagnoses& found) {
  std::set<std::string> with_sasl;
  for (const UserLogin& login : logins_of(traffic.model)) {
    if (!login.mechanism.empty()) {
      with_sasl.insert(traffic.connection(login).listener);
    }
  }
  std::map<uint64_t, Fact> refused;
  for (const Fact& login : refused_logins_of(traffic.model)) {
    refused[login.connection] = login;
  }
  constexpr int64_t retry_us_max = 12 * second_us;
  std::map<std::pair<Route, std::string>, FailedLogins> clients;  // by route and client id
  std::multimap<int64_t, uint64_t> by_time;
  for (const auto& [id, connection] : traffic.connections) {
    by_time.emplace(connection.opened_us, id);
  }
  for (const auto& [opened_us, id] : by_time) {
    const Connection& connection = traffic.connections.at(id);
    const Fact last = refused.contains(id) ? refused[id]
                      : connection.exchanges.empty()
                          ? Fact{.connection = id, .arrived_us = opened_us}
                          : traffic.model.fact_of(*connection.exchanges.back());
    const std::pair key(Route(connection.host, connection.listener),
                        std::string(client_name(last)));
    const bool needs_sasl =
        with_sasl.contains(connection.listener) || connection.listener.starts_with("SASL");
    if (auto one =
            was_served(connection) ? std::nullopt : failed_login(traffic, last, needs_sasl)) {
      FailedLogins& failed = clients[key];
      const int64_t pause_us = opened_us - failed.last_us;
      const bool is_retry =
          pause_us < retry_us_max && failed.latest && one->title == failed.latest->title;
      failed = {std::move(*one), opened_us, is_retry ? std::max(failed.pause_us, pause_us) : 0};
    }
  }
  for (auto& [key, failed] : clients) {
    note_correction(traffic, failed);
    found.push_back(std::move(*failed.latest));
  }
}

// Returns the address to which a Metadata response sends its client. The result is empty if the
// response has an error for a topic.
std::string advertised_in(const Exchange& exchange) {
  const auto response = response_in<kafka::MetadataResponse>(exchange);
  if (!response || response->brokers.empty() ||
      std::ranges::any_of(response->topics, [](auto& topic) { return topic.error_code != 0; })) {
    return "";
  }
  return fmt::format("{}:{}", response->brokers[0].host, response->brokers[0].port);
}

bool is_reachable(const Traffic& traffic, const Connection& from, const std::string& address) {
  return is_loopback(from.host) &&
         (traffic.reachable.contains(address) ||
          (address.starts_with("localhost:") &&
           traffic.reachable.contains("127.0.0.1" + address.substr(address.find(':')))));
}

// Asks the broker's own detector (broker/core/lost_clients.h) about the requests of one route.
std::optional<Diagnosis> lost_client(const Traffic& traffic,
                                     const std::vector<const Fact*>& facts) {
  kafka::LostClients clients;
  std::string address;
  for (const Fact* fact : facts) {
    const Exchange& exchange = traffic.exchange(*fact);
    const Connection& connection = traffic.connection(*fact);
    const ApiKey api = api_of(&exchange);
    kafka::ClientQuestion question{.client = {.client_id = connection.client},
                                   .connection_id = fact->connection,
                                   .text = exchange.request,
                                   .about_group = api == ApiKey::FindCoordinator,
                                   .is_java = connection.library == Library::Java};
    const int64_t now_ms = fact->arrived_us / 1000;
    if (const auto request = request_in<kafka::MetadataRequest>(exchange)) {
      address = advertised_in(exchange);
      question.sends_here = request->topics.has_value();
    } else if (const auto response = response_in<kafka::FindCoordinatorResponse>(exchange)) {
      question.sends_here = std::ranges::max(kafka::error_codes_in(*response)) == 0;
    } else if (api == ApiKey::ApiVersions) {
      clients.on_connect(fact->connection, now_ms);
    } else if (!kafka::LostClients::is_greeting(api)) {
      clients.on_served(question.client, now_ms);
    }
    const auto lost =
        question.sends_here && !address.empty() && !is_reachable(traffic, connection, address)
            ? clients.on_question(question, now_ms)
            : std::nullopt;
    if (lost) {
      return Diagnosis("advertised-address", problem, "listeners.md", {*fact})
          .titled("Client {} does no work at the advertised address {}.",
                  in_backticks(fact->client_id), in_backticks(address))
          .saying(
              "It reached the listener {} from {}, and was told to connect there. Instead, it "
              "asked {} more times in {} s. If it cannot reach that address, correct "
              "`advertised.listeners`, or give its network a listener of its own.",
              in_backticks(connection.listener), in_backticks(connection.host),
              exactly(lost->retries), exactly(lost->for_ms / 1000));
    }
    if (&exchange == connection.exchanges.back() && !connection.is_open()) {
      clients.on_disconnect(fact->connection, question.client);
    }
  }
  return std::nullopt;
}

// Only a partition's leader gets Produce and Fetch, so they prove that a route's addresses work.
void lost_clients(const Traffic& traffic, Diagnoses& found) {
  std::map<Route, std::vector<const Fact*>> unproven;
  std::map<Route, const Fact*> proven;
  for (const Fact& fact : traffic.model.requests) {
    const Connection& connection = traffic.connection(fact);
    const Route route(connection.host, connection.listener);
    const ApiKey api = traffic.api(fact);
    const Fact*& proof = proven[route];
    if (api == ApiKey::Produce || api == ApiKey::Fetch) {
      proof = &fact;
      unproven.erase(route);
    } else if (traffic.has_all_since(fact) &&
               (proof == nullptr || (proof->node == fact.node && !is_same_broker(*proof, fact)))) {
      unproven[route].push_back(&fact);
    }
  }
  for (const auto& [route, facts] : unproven) {
    if (auto one = lost_client(traffic, facts)) {
      found.push_back(std::move(*one));
    }
  }
}

}  // namespace

void diagnose_connections(const Traffic& traffic, Diagnoses& found) {
  failed_logins(traffic, found);
  lost_clients(traffic, found);
}

}  // namespace kraftlab::diagnoses
