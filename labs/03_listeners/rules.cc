// Lab 03, the rules: one broker, a program inside the container network and one outside. What each
// was told in Metadata, and what each then dialled.
//
// The note they teach: notes/listeners.md.
#include "labs/03_listeners/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "labs/03_listeners/network.h"
#include "labs/grader/language/recorded_text.h"
#include "labs/grader/model/address_view.h"
#include "labs/grader/verdict/basic_mistakes.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/random_line.h"
#include "labs/grader/verdict/step_checks.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

constexpr const char* orders_topic = "orders";
constexpr const char* place_names[] = {"inside", "outside"};

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "03", .seed = seed};
  for (const char* place : place_names) {
    const uint64_t count = make.number(8, 15);
    for (uint64_t i = 0; i < count; ++i) {
      data.lists[place].push_back(random_line(make, "order from {}: {} of {}",
                                              {the_text(place), a_number(1, 40), a_word(8)}));
    }
    data.acts.push_back({{"PLACE", place}, {"CLIENT_ID", place}});
  }
  data.together = true;
  data.compose = "broker";
  return data;
}

// The client id decides only where the broker could not see the process.
template <class T>
std::vector<T> from_place(std::vector<T> facts, const std::string& place) {
  const int program = place == place_names[0] ? 1 : 2;
  std::erase_if(facts, [&](const Fact& fact) {
    return fact.program != 0 ? fact.program != program : fact.client_id != place;
  });
  return facts;
}

// "HOST: there is no such name", of the first name that the place did not find; empty: none.
std::string failed_lookup(const Model& model, const std::string& place) {
  const auto lookups = actions_of<action::LookupFailed>(model);
  const auto found = std::ranges::find(lookups, place, &action::LookupFailed::place);
  return found == lookups.end() ? "" : fmt::format(no_such_name, found->host);
}

// What is odd about a valid compose file, to be said behind what was seen.
Message with_compose_remarks(const Message& saw, const Model& model) {
  std::vector<Message> parts = {saw};
  std::set<std::string> said;
  for (const auto& [remark] : actions_of<action::ComposeRemark>(model)) {
    if (said.insert(remark).second) {
      parts.push_back(message_in_text(remark));
    }
  }
  return joined(parts, "; compose.yml, ");
}

Finding broker_starts(const Model& model) {
  const Message expected = msg("the broker starts with the settings in compose.yml");
  for (const Deed& deed : model.deeds) {
    const auto compose = action_in<action::ComposeRefused>(deed);
    const auto broker = action_in<action::BrokerRefused>(deed);
    if (compose || broker) {
      const std::string& why = compose ? compose->why : broker->why;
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
           compose
               ? msg("docker compose config shows how Docker Compose reads the file. The grader "
                     "uses `environment:` and `ports:` of the service `broker`")
               : msg("correct that property in compose.yml. Each listener needs its own name and "
                     "port in KAFKA_LISTENERS, "
                     "and an entry in KAFKA_LISTENER_SECURITY_PROTOCOL_MAP"),
           {}},
          true);
    }
  }
  // The grader starts the programs only when the broker is ready.
  const Event* started = find_program(model, 1, ProgramState::Is::Started);
  return pass_with(expected, with_compose_remarks(msg("it started"), model),
                   started != nullptr ? Witness(*started) : Witness(model.requests));
}

// Adds the edits that lead to the place's listener to the reason why its bootstrap address failed.
Message bootstrap_advice(const Model& model, const std::string& place, const Message& why) {
  return joined({why, missing_edits(model, place)}, "; ");
}

Failure bootstrap_failure(const Model& model, const std::string& place, const Message& expected) {
  const auto dialled = dialled_by(model, place);
  if (!dialled.empty()) {
    const Message why = why_unreachable(model, place, dialled[0]);
    return {
        expected,
        with_compose_remarks(
            msg("{} connects to {}, but no listener for clients received its request", place,
                dialled[0]),
            model),
        why.empty() ? msg("connect without TLS, and set {} to $CLIENT_ID", terms::client_id)
                    : bootstrap_advice(model, place, why)};
  }
  if (const std::string name = failed_lookup(model, place); !name.empty()) {
    return {expected, msg("{} looks up {}", place, message_in_text(name)),
            bootstrap_advice(model, place, why_unreachable(model, place, name))};
  }
  return {expected, msg("the program {} did not connect to any address", place),
          model.client == Client::FranzGo
              ? msg("set bootstrap.servers in {}.properties, and keep kgo.Dialer(dialInPlace) from "
                    "the starter",
                    place)
              : msg("the grader starts run twice, with PLACE=inside and PLACE=outside. Each "
                    "place has its own file with bootstrap.servers")};
}

Finding bootstrap_is_reached(const Model& model) {
  const Message expected = msg("both programs reach the broker at their bootstrap address");
  std::vector<Fact> firsts;
  for (const std::string place : place_names) {
    std::vector<Fact> requests = from_place(model.requests, place);
    std::erase_if(requests, [&](const Fact& request) {
      return model.exchanges.at(request.frame - 1).listener == "CONTROLLER";
    });
    if (requests.empty()) {
      const bool has_tried =
          !dialled_by(model, place).empty() || !failed_lookup(model, place).empty();
      return fail_with(bootstrap_failure(model, place, expected),
                       has_tried && is_cut_off(model, place));
    }
    firsts.push_back(requests.front());
  }
  return pass_with(expected, msg("this first connection only asks for the advertised address"), firsts);
}

Finding told_address_is_dialled(const Model& model) {
  const Message expected =
      msg("orders go to the advertised address from Metadata, not to the bootstrap address");
  for (const std::string place : place_names) {
    const auto told = from_place(advertised_addresses_of(model), place);
    const auto sent = from_place(model.sent(orders_topic), place);
    const auto is_dialled = [&](const auto& one) { return has_dialled(model, place, one.address); };
    if (!sent.empty() && std::ranges::none_of(told, is_dialled)) {
      return fail_with(
          {expected,
           !told.empty() ? msg("frame {}: {} gets the address {}; frame {}: it sends orders, "
                               "but has connected only to {}",
                               told[0].frame, place, told[0].address, sent.front().frame,
                               fmt::to_string(fmt::join(dialled_by(model, place), ", ")))
                         : msg("frame {}: {} sends orders and never asked for Metadata",
                               sent.front().frame, place),
           msg("the bootstrap address reaches the leader only because there is one "
               "broker. A client must connect to the address from Metadata. Fix the "
               "advertised address instead")},
          true);
    }
  }
  return pass_with(expected,
                   msg("each program that sent orders connected to the advertised address"),
                   model.sent(orders_topic));
}

// The published port that the place dialled, if it leads to another port of the container.
Message forwarded_port(const Model& model, const std::string& place) {
  for (const auto& [host_port, container_port] : actions_of<action::Publishes>(model)) {
    if (place == "outside" && host_port != container_port &&
        has_dialled(model, place, "localhost:" + host_port)) {
      return msg("ports: forwards {} to the container's port {}", host_port, container_port);
    }
  }
  return {};
}

// Says what to change about an advertised address that works in neither place.
Message advice_for_address(const Model& model, const AdvertisedAddress& told, const Message& why) {
  const std::vector<ClientListener> listeners = client_listeners(model);
  const auto has_entry = [](const ClientListener& one) { return !one.advertised.empty(); };
  const auto used = std::ranges::find(listeners, told.listener, &ClientListener::name);
  return used != listeners.end() && !has_entry(*used) && std::ranges::any_of(listeners, has_entry)
             ? msg("add an entry for {} to KAFKA_ADVERTISED_LISTENERS", told.listener)
             : msg("check KAFKA_ADVERTISED_LISTENERS: {}", why);
}

// A wrong address ends the run once the program has acted on it: one that sends without dialling
// breaks the rule before this one. `advice` is for a place that has no listener of its own yet.
Finding told_well(const Model& model, const std::string& place, std::string_view other_host,
                  const Message& advice) {
  const auto addresses = from_place(advertised_addresses_of(model), place);
  const Message expected =
      msg("the program {} gets an advertised address that it can reach", place);
  if (addresses.empty()) {
    return fail_with({expected, msg("the broker sent no Metadata response to {}", place),
                      msg("does the program ask the broker for anything?")});
  }
  const auto line_of = [](const AdvertisedAddress& told) {
    return msg("frame {}: listener {} advertises {}", told.frame, told.listener, told.address);
  };
  for (const AdvertisedAddress& told : addresses) {
    const Message why = why_unreachable(model, place, told.address);
    if (why.empty()) {
      continue;
    }
    const std::string looked = failed_lookup(model, place);
    const Message lookup =
        looked.empty() ? Message() : msg("{} looks up {}", place, message_in_text(looked));
    const Message saw = joined({forwarded_port(model, place), line_of(told), lookup}, "; ");
    const Message edits = missing_edits(model, place).as_lesson("published-port");
    return fail_with({expected, with_compose_remarks(saw, model),
                      canonical_address(told.address).starts_with(other_host)
                          ? (edits.empty() ? advice : edits)
                          : advice_for_address(model, told, why)},
                     !looked.empty() || has_dialled(model, place, told.address));
  }
  return pass_with(expected, line_of(addresses.front()), addresses.front());
}

Finding inside_is_told_well(const Model& model) {
  return told_well(
      model, "inside", "localhost:",
      msg("inside, localhost is the program's own container. In KAFKA_ADVERTISED_LISTENERS, let "
          "its listener advertise the host broker")
          .as_lesson("own-listener"));
}

Finding outside_is_told_well(const Model& model) {
  return told_well(
      model, "outside", "broker:",
      client_listeners(model).size() < 2
          ? msg("the name broker does not exist outside. The program there needs a listener of its "
                "own, which advertises localhost in KAFKA_ADVERTISED_LISTENERS")
          : msg("the name broker does not exist outside. In KAFKA_ADVERTISED_LISTENERS, let the "
                "second listener advertise the host localhost"));
}

Finding second_listener_exists(const Model& model) {
  const Deed* listens = find_deed<action::Listens>(model);
  if (listens == nullptr) {
    return not_reached({});
  }
  if (client_listeners(model).size() < 2) {
    return lacking(msg("KAFKA_LISTENERS has no second listener that clients can reach"));
  }
  return listener_for(model, "outside")
             ? met_by(*listens)
             : lacking(msg("no entry of KAFKA_ADVERTISED_LISTENERS has the host localhost"));
}

Finding orders_are_stored(const Model& model) {
  const Message expected = msg("all orders of both programs are in the topic orders");
  ExpectedTopic wanted{.topic = orders_topic, .ordering = Ordering::Any};
  for (const std::string place : place_names) {
    const auto& orders = model.run.list(place);
    std::ranges::copy(with_values(orders), std::back_inserter(wanted.records));
    for (const Record& record : model.output(orders_topic)) {
      if (std::ranges::count(orders, record.value.value_or("")) > 0 &&
          from_place<Fact>({record}, place).empty()) {
        return fail_with(
            {expected,
             msg("frame {}: another program sent orders of {}", record.frame, place),
             msg("each program sends only its own file, $LAB_DATA/$PLACE.txt"),
             {},
             {as_found(record)}},
            true);
      }
    }
  }
  return check_topic(model, wanted, expected, [&](const Difference& difference, Finding& finding) {
    diagnose_producer(model, wanted, difference, finding);
  });
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(
      model, {.writes = {orders_topic}, .manages = {orders_topic}, .commits = {orders_topic}});
}

constexpr Rule lab_rules[] = {
    {"03.1", msgid("the broker starts with the compose file"),
     msgid("the broker did not start as the compose file describes it"),
     msgid("Each KAFKA_* variable is a property: KAFKA_ADVERTISED_LISTENERS is\n"
           "advertised.listeners. If the properties contradict each other, the broker does\n"
           "not start, and its error names them."),
     broker_starts},
    {"03.2", msgid("both programs reach their bootstrap address"),
     msgid("a program did not reach the broker"),
     msgid("A host name depends on where the program runs. `broker` exists only inside the\n"
           "container network. `localhost` is always the program's own machine: in a\n"
           "container, it is that container."),
     bootstrap_is_reached},
    {"03.3", msgid("the programs connect to the advertised address"),
     msgid("a program did not use the address that the broker gave it"),
     msgid("A client uses the bootstrap address only to ask for Metadata. The response has\n"
           "each broker's host and port. The client uses these for everything else."),
     told_address_is_dialled},
    {"03.4", msgid("the program inside gets an address that works inside"),
     msgid("the program inside got no address that works inside"),
     msgid("A broker answers with the advertised address of the listener that the client\n"
           "connected to. So the program inside needs a listener whose advertised address\n"
           "works in the container network."),
     inside_is_told_well},
    {"03.5", msgid("the program outside gets an address that works outside"),
     msgid("the program outside got no address that works outside"),
     msgid("The most common mistake is to advertise a container's name to clients outside.\n"
           "Their first connection works. The second fails, because they cannot resolve\n"
           "that name."),
     outside_is_told_well},
    {"03.6", msgid("the orders of both programs are stored"),
     msgid("the orders were not stored as they were given"),
     msgid("A producer sends its records to the leader's advertised address. If it cannot\n"
           "reach that address, the broker stores nothing."),
     orders_are_stored},
    {"03.7", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

constexpr StepCheck lab_step_checks[] = {
    {"second-listener", msgid("a second listener advertises localhost"), second_listener_exists},
};

}  // namespace

LabCode listeners_lab() {
  return {.id = "03",
          .make_data = make_data,
          .rules = lab_rules,
          .idle_limit_s = 20,
          .step_checks = lab_step_checks};
}

}  // namespace kraftlab
