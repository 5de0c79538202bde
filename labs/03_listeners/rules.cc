// Lab 03, the rules: one broker, a program inside the container network and one outside. What each
// was told in Metadata, and what each then dialled.
//
// The note they teach: notes/listeners.md.
#include "labs/03_listeners/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "labs/grader/language/recorded_text.h"
#include "labs/grader/verdict/check.h"
#include "protocol/api/03_metadata.h"

namespace kraftlab {
namespace {

constexpr std::string_view orders_topic = "orders";
constexpr const char* place_names[] = {"inside", "outside"};

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "03", .seed = seed};
  for (const char* place : place_names) {
    const uint64_t count = make.number(8, 15);
    for (uint64_t i = 0; i < count; ++i) {
      data.lists[place].push_back(
          fmt::format("order from {}: {} of {}", place, make.number(1, 40), make.word(8)));
    }
    data.acts.push_back({{"PLACE", place}, {"CLIENT_ID", place}});
  }
  data.together = true;
  data.compose = "broker";
  return data;
}

// The host and port that the broker handed out to the client in that place; the first of them.
struct Told {
  uint64_t frame = 0;
  std::string listener;
  std::string address;  // "broker:9092"
  std::string host;
};

std::optional<Told> told_to(const Model& model, const std::string& place) {
  std::optional<Told> told;
  for_each<kafka::MetadataRequest, kafka::MetadataResponse>(
      model, [&](const Exchange& exchange, const auto&, const kafka::MetadataResponse* response) {
        if (!told && exchange.header.client_id == place && response != nullptr &&
            !response->brokers.empty()) {
          const auto& broker = response->brokers.front();
          told = Told{exchange.frame, exchange.listener,
                      fmt::format("{}:{}", broker.host, broker.port), broker.host};
        }
      });
  return told;
}

std::string deed_beginning(const Model& model, const std::string& begin) {
  for (const Deed& deed : model.deeds) {
    if (deed.text.starts_with(begin)) {
      return deed.text.substr(begin.size());
    }
  }
  return {};
}

// The addresses that a program dialled, in order, each once: "localhost:9092".
std::vector<std::string> dialled_by(const Model& model, const std::string& place) {
  std::vector<std::string> dialled;
  const std::string begin = place + " dials ";
  for (const Deed& deed : model.deeds) {
    if (deed.text.starts_with(begin) &&
        std::ranges::find(dialled, deed.text.substr(begin.size())) == dialled.end()) {
      dialled.push_back(deed.text.substr(begin.size()));
    }
  }
  return dialled;
}

bool has_dialled(const Model& model, const std::string& place, const std::string& address) {
  const auto dialled = dialled_by(model, place);
  const bool own_loopback = address.starts_with("127.0.0.1:");
  return std::ranges::find(dialled, own_loopback ? "localhost" + address.substr(9) : address) !=
         dialled.end();
}

bool reached(const Model& model, const std::string& place) {
  return std::ranges::any_of(model.exchanges, [&](const Exchange& exchange) {
    return exchange.header.client_id == place;
  });
}

std::vector<SentRecord> sent_from(const Model& model, const std::string& place) {
  std::vector<SentRecord> sent = sent_records(model, orders_topic);
  std::erase_if(sent, [&](const SentRecord& record) {
    return model.exchanges.at(record.frame - 1).header.client_id != place;
  });
  return sent;
}

// What is odd about a valid compose file, to be said behind what was seen.
Message with_compose_remarks(const Message& saw, const Model& model) {
  std::vector<Message> parts = {saw};
  const std::string begin = "compose remark: ";
  for (const Deed& deed : model.deeds) {
    if (deed.text.starts_with(begin)) {
      parts.push_back(message_in_text(deed.text.substr(begin.size())));
    }
  }
  return joined(parts, "; compose.yml, ");
}

Finding broker_starts(const Model& model) {
  const Message expected = msg("the broker starts with the settings in compose.yml");
  for (const char* who : {"compose refused: ", "broker refused: "}) {
    if (const std::string why = deed_beginning(model, who); !why.empty()) {
      // The run has an address of its own: whoever has the port listens on all addresses.
      if (why.find("is already in use") != std::string::npos) {
        Finding finding;
        finding.outcome = Outcome::Inconclusive;
        finding.expected = expected;
        finding.saw = message_in_text(told(why));
        return finding;
      }
      return fail_with(
          {expected,
           message_in_text(told(why)),
           std::string_view(who).starts_with("compose")
               ? msg("docker compose config shows how Docker Compose reads the file. The grader "
                     "uses `environment:` and `ports:` of the service `broker`")
               : msg("every name in KAFKA_ADVERTISED_LISTENERS must also be in KAFKA_LISTENERS and "
                     "in KAFKA_LISTENER_SECURITY_PROTOCOL_MAP"),
           {}},
          true);
    }
  }
  return pass_with(expected, with_compose_remarks(msg("it started"), model));
}

Finding bootstrap_is_reached(const Model& model) {
  const Message expected = msg("both programs reach the broker at their bootstrap address");
  for (const std::string place : place_names) {
    if (reached(model, place)) {
      continue;
    }
    const std::string nameless = deed_beginning(model, place + " looks up ");
    const auto dialled = dialled_by(model, place);
    if (!nameless.empty()) {
      return fail_with(
          {expected,
           msg("{} looks up {}", place, message_in_text(nameless)),
           place == "outside"
               ? msg("a service's name exists only inside the container network. From your "
                     "machine, connect to a published port on localhost")
               : msg("inside the container network, use the name of the broker's service: broker"),
           {}},
          true);
    }
    if (!dialled.empty()) {
      const bool own = place == "inside" && dialled[0].starts_with("localhost:");
      return fail_with(
          {expected,
           with_compose_remarks(
               msg("{} connects to {}, but the broker received no request from it (client.id {})",
                   place, dialled[0], shown(place)),
               model),
           own ? msg("in a container, localhost is the container itself, and no broker listens "
                     "there. Use the name of the broker's service")
               : msg("is a listener bound to that port, is the port published (ports:), and is "
                     "client.id set to $CLIENT_ID?"),
           {}},
          own);
    }
    return fail_with({expected,
                      msg("the program {} did not connect to any address", place),
                      msg("the grader starts run twice, with PLACE=inside and PLACE=outside. Each "
                          "place has its own file with bootstrap.servers"),
                      {}});
  }
  return pass_with(expected, msg("both programs reached it"));
}

Finding told_address_is_dialled(const Model& model) {
  const Message expected =
      msg("orders go to the advertised address from Metadata, not to the bootstrap address");
  for (const std::string place : place_names) {
    const auto told = told_to(model, place);
    const auto sent = sent_from(model, place);
    if (!sent.empty() && (!told || !has_dialled(model, place, told->address))) {
      return fail_with({expected,
                        told ? msg("frame {}: {} gets the address {}; frame {}: it sends orders, "
                                   "but has connected only to {}",
                                   told->frame, place, told->address, sent.front().frame,
                                   fmt::to_string(fmt::join(dialled_by(model, place), ", ")))
                             : msg("frame {}: {} sends orders and never asked for Metadata",
                                   sent.front().frame, place),
                        msg("the bootstrap address reaches the leader only because there is one "
                            "broker. A client must connect to the address from Metadata. Fix the "
                            "advertised address instead"),
                        {}},
                       true);
    }
  }
  return pass_with(expected, msg("both programs connected to the advertised address"));
}

// What is handed out to a program must have a meaning where it is. For good it has failed when the
// program has acted on it: one that sends without dialling breaks the rule before this one.
Finding told_well(const Model& model, const std::string& place,
                  const std::set<std::string>& hosts, const Message& advice) {
  const auto told = told_to(model, place);
  const Message expected =
      msg("the program {} gets an advertised address that it can reach", place);
  if (!told) {
    return fail_with({expected,
                      msg("the broker sent no Metadata response to {}", place),
                      msg("does the program ask the broker for anything?"),
                      {}});
  }
  const Message saw =
      msg("frame {}: listener {} advertises {}", told->frame, told->listener, told->address);
  if (!hosts.contains(told->host)) {
    const std::string looked = deed_beginning(model, place + " looks up ");
    const bool acted = !looked.empty() || has_dialled(model, place, told->address) ||
                       !sent_from(model, place).empty();
    return fail_with(
        {expected,
         looked.empty()
             ? saw
             : joined({saw, msg("{} looks up {}", place, message_in_text(looked))}, "; "),
         advice,
         {}},
        acted);
  }
  return pass_with(expected, saw);
}

Finding inside_is_told_well(const Model& model) {
  return told_well(model, "inside", {"broker"},
                   msg("inside, localhost is the program's own container. Advertise broker:PORT "
                       "for this listener in KAFKA_ADVERTISED_LISTENERS. Clients outside need a "
                       "second listener with its own address"));
}

Finding outside_is_told_well(const Model& model) {
  return told_well(model, "outside", {"localhost", "127.0.0.1"},
                   msg("the name broker does not exist outside. Give the published port its own "
                       "listener, and advertise localhost with that port"));
}

Finding orders_are_stored(const Model& model) {
  const Message expected = msg("all orders of both programs are in the topic orders");
  const auto stored = stored_records(model, orders_topic);
  for (const std::string place : place_names) {
    auto own = sent_from(model, place);
    std::erase_if(own, [](const SentRecord& record) { return !record.is_stored(); });
    const auto missing = missing_from(own, model.run.list(place));
    if (!missing.empty()) {
      const auto told = told_to(model, place);
      const size_t all = model.run.list(place).size();
      const Message saw =
          missing_from(stored, missing).empty()
              ? msg("{} of {} from {} are missing (another program sent them); the first is {}",
                    missing.size(), all, place, shown(missing[0]))
              : msg("{} of {} from {} are missing; the first is {}", missing.size(), all, place,
                    shown(missing[0]));
      return fail_with({expected,
                        told ? msg("{}; it got the address {}", saw, told->address) : saw,
                        msg("does the broker listen on the advertised port? And does the program "
                            "send all of $LAB_DATA/$PLACE.txt and flush?"),
                        {}});
    }
  }
  return pass_with(expected, msg("the topic has all {}", stored.size()));
}

constexpr Rule lab_rules[] = {
    {"03.1", msgid("the broker starts with the compose file"),
     msgid("Each KAFKA_* variable is a property: KAFKA_ADVERTISED_LISTENERS is\n"
           "advertised.listeners. If the properties contradict each other, the broker does\n"
           "not start, and its error names them.\n"
           "Read on: broker/config/listeners.cc"),
     broker_starts},
    {"03.2", msgid("both programs reach the broker"),
     msgid("A host name depends on where the program runs. `broker` exists only inside the\n"
           "container network. `localhost` is always the program's own machine: in a\n"
           "container, it is that container.\n"
           "Read on: notes/listeners.md"),
     bootstrap_is_reached},
    {"03.3", msgid("the programs connect to the advertised address"),
     msgid("A client uses the bootstrap address only to ask for Metadata. The response has\n"
           "each broker's host and port. The client uses these for everything else.\n"
           "Read on: broker/handlers/03_metadata.cc"),
     told_address_is_dialled},
    {"03.4", msgid("the program inside gets an address that works inside"),
     msgid("A broker answers with the advertised address of the listener that the client\n"
           "connected to. So the program inside needs a listener whose advertised address\n"
           "works in the container network.\n"
           "Read on: notes/listeners.md"),
     inside_is_told_well},
    {"03.5", msgid("the program outside gets an address that works outside"),
     msgid("The most common mistake is to advertise a container's name to clients outside.\n"
           "Their first connection works. The second fails, because they cannot resolve\n"
           "that name.\n"
           "Read on: notes/listeners.md"),
     outside_is_told_well},
    {"03.6", msgid("the orders of both programs are stored"),
     msgid("A producer sends its records to the leader's advertised address. If it cannot\n"
           "reach that address, the broker stores nothing.\n"
           "Read on: notes/listeners.md"),
     orders_are_stored},
};

}  // namespace

LabCode listeners_lab() {
  return {"03", make_data, lab_rules};
}

}  // namespace kraftlab
