// Lab 16, the rules: a shop keeps its orders in PostgreSQL, a relay publishes them, and a sink writes
// an invoice for each. The relay is killed twice: after the broker appended its event, and before. One
// order takes number 1 in the outbox and is committed last. A branch's orders are in Kafka alone.
//
// The note they teach: labs/16_postgres/README.md.
#include "labs/16_postgres/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr std::string_view events_topic = "events";
constexpr int amount_max = 900;       // the database refuses orders above it
constexpr size_t appended_fault = 0;  // the planned faults
constexpr size_t lost_fault = 1;
constexpr const char* late_list = ".late";  // one order; a program can read it in the database only
constexpr const char* branch_list = "branch";

// {0} is the id of the late order, {1} its amount.
constexpr const char* tables[] = {
    "set client_min_messages = warning;",
    "create table orders (id text primary key, amount int not null check (amount <= 900),",
    "                     txid bigint not null default txid_current());",
    "create table outbox (id bigserial primary key, event text not null,",
    "                     sent boolean not null default false,",
    "                     txid bigint not null default txid_current());",
    "create table invoices (order_id text not null, amount int not null);",
    "create table handled (order_id text primary key);",
    "-- watch orders: select id from orders order by id",
    "-- watch invoices: select order_id, amount from invoices order by order_id",
    "-- watch apart: select o.id, o.txid, e.txid from orders o join outbox e "
    "on split_part(e.event, ' ', 1) = o.id where o.txid <> e.txid order by e.id limit 1",
    "begin;",
    "insert into orders values ('{0}', {1});",
    "insert into outbox (event) values ('{0} {1}');",
    "prepare transaction 'late';",
};

struct Order {
  std::string id;
  int amount = 0;
};

// "kfmwqzr 17", as in orders.txt and in an event.
Order order_in(const std::string& text) {
  Order order;
  std::istringstream(text) >> order.id >> order.amount;
  return order;
}

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "16", .seed = seed};
  const auto accepted = [&make] {
    std::string id = make.word(7);
    return fmt::format("{} {}", id, make.number(1, amount_max));
  };
  auto& orders = data.lists["orders"];
  const uint64_t count = make.number(24, 30);
  const uint64_t refused = make.number(5, count - 5);
  for (uint64_t i = 0; i < count; ++i) {
    orders.push_back(i == refused ? fmt::format("{} {}", make.word(7), make.number(1000, 5000))
                                  : accepted());
  }
  auto& branch = data.lists[branch_list];
  for (uint64_t i = make.number(2, 4); i > 0; --i) {
    branch.push_back(accepted());
  }
  data.lists[late_list] = {accepted()};
  const auto [late, amount] = order_in(data.lists[late_list][0]);
  for (const char* line : tables) {
    data.lists[".database"].push_back(fmt::format(fmt::runtime(line), late, amount));
  }
  data.topics = {{.name = std::string(events_topic), .fill = branch_list, .secret = true}};
  const uint64_t first = branch.size() + make.number(4, 8);
  data.faults = {fmt::format("mute Produce of events at record {}", first),
                 fmt::format("stall Produce of events at record {}", first + make.number(4, 7))};
  data.together = true;
  for (const char* role : {"shop", "relay", "sink", "relay", "relay"}) {
    data.acts.push_back({{"ROLE", role}});
  }
  return data;
}

// The rows of a table as the grader last saw them: the deed "orders: kfmwqzr qxhplta".
std::vector<std::string> rows_of(const Model& model, const std::string& table) {
  std::vector<std::string> rows;
  for (const Deed& deed : model.deeds) {
    if (deed.text.starts_with(table + ": ")) {
      std::istringstream text(deed.text.substr(table.size() + 2));
      rows.clear();
      for (std::string row; text >> row;) {
        rows.push_back(row);
      }
    }
  }
  return rows;
}

bool is_of_branch(const Model& model, const SentRecord& record) {
  const auto& branch = model.run.list(branch_list);
  return std::ranges::find(branch, record.value.value_or("")) != branch.end();
}

// The shop's events in the log, with the frames that sent them. A killed relay never saw the answer to
// its last one.
std::map<std::string, std::vector<uint64_t>> published(const Model& model) {
  std::map<std::string, std::vector<uint64_t>> frames;
  for (const SentRecord& record : sent_records(model, events_topic)) {
    const std::string& fault = model.exchanges.at(record.frame - 1).fault;
    if ((record.is_stored() || fault.starts_with("mute")) && !is_of_branch(model, record)) {
      frames[order_in(record.value.value_or("")).id].push_back(record.frame);
    }
  }
  return frames;
}

// Each fault kills the relay, and another one starts. The late order is committed once that relay has
// published something.
std::vector<std::string> cue(const Model& model) {
  std::vector<std::string> deeds = {"act 2", "act 3"};
  if (model.fault(appended_fault) != nullptr) {
    deeds.insert(deeds.end(), {"kill program 2", "act 4"});
  }
  const Exchange* lost = model.fault(lost_fault);
  if (lost == nullptr) {
    return deeds;
  }
  deeds.insert(deeds.end(), {"kill program 4", "act 5"});
  const bool continues = std::ranges::any_of(
      published(model), [&](const auto& event) { return event.second.back() > lost->frame; });
  if (continues) {
    deeds.push_back("sql commit prepared 'late'");
  }
  return deeds;
}

Finding shop_writes_to_one_place(const Model& model) {
  const Message expected = msg("only the relay writes to events");
  for (const SentRecord& record : sent_records(model, events_topic)) {
    const std::string client = model.exchanges.at(record.frame - 1).header.client_id.value_or("");
    if (client == "relay" || is_of_branch(model, record)) {
      continue;
    }
    const bool is_named = client == "shop" || client == "sink";
    return fail_with(
        {expected,
         msg("frame {}: the client {} writes {} to events", record.frame, shown(client),
             shown(record.value.value_or(""))),
         is_named
             ? msg("a crash between the two writes leaves an order without an event. Insert the "
                   "event into outbox, in the transaction of the order. The relay publishes it")
             : msg("the grader tells the programs apart by client.id: set it to $ROLE"),
         model.fault_line(appended_fault)},
        true);
  }
  if (rows_of(model, "orders").empty()) {
    return fail_with({expected,
                      msg("the table orders is empty"),
                      msg("the program with ROLE=shop inserts each line of $LAB_DATA/orders.txt"),
                      {}});
  }
  return pass_with(expected, msg("nobody else did"));
}

Finding accepted_orders_are_stored(const Model& model) {
  const Message expected = msg("every order up to {} is in the table orders", amount_max);
  const auto rows = rows_of(model, "orders");
  size_t accepted = 0;
  for (const std::string& line : model.run.list("orders")) {
    const Order order = order_in(line);
    if (order.amount > amount_max) {
      continue;
    }
    ++accepted;
    if (std::ranges::find(rows, order.id) == rows.end()) {
      return fail_with({expected,
                        msg("{} is not in orders", shown(line)),
                        msg("the database refuses one order because of its amount. Roll back that "
                            "transaction, and continue with the next order"),
                        {}});
    }
  }
  return pass_with(expected, plural("{} order", "{} orders", accepted));
}

// An event that belongs to no row, such as that of the refused order; empty: there is none.
Message event_without_order(const Model& model) {
  std::vector<std::string> known = {order_in(model.run.list(late_list).at(0)).id};
  for (const std::string& line : model.run.list("orders")) {
    if (order_in(line).amount <= amount_max) {
      known.push_back(order_in(line).id);
    }
  }
  for (const auto& [id, frames] : published(model)) {
    if (std::ranges::find(known, id) == known.end()) {
      return msg("frame {}: the event {} has no order", frames[0], shown(id));
    }
  }
  return {};
}

// "kfmwqzr|745|746": an order, its transaction, and that of its event. Empty: they have the same one.
Message shown_apart(const Model& model) {
  const auto apart = rows_of(model, "apart");
  if (apart.empty()) {
    return {};
  }
  const size_t first = apart[0].find('|');
  const size_t second = apart[0].rfind('|');
  return msg("transaction {} wrote the order {}, transaction {} its event",
             apart[0].substr(first + 1, second - first - 1), shown(apart[0].substr(0, first)),
             apart[0].substr(second + 1));
}

Finding orders_and_events_agree(const Model& model) {
  const Message expected = msg("each order has an event, and each event has an order");
  if (const Message apart = shown_apart(model); !apart.empty()) {
    return fail_with({expected,
                      apart,
                      msg("a crash between the two transactions leaves an order without an event. "
                          "Put both inserts between begin and commit"),
                      {}},
                     true);
  }
  if (const Message event = event_without_order(model); !event.empty()) {
    return fail_with({expected,
                      event,
                      msg("the database refused that order. Insert order and event in one "
                          "transaction: then both exist, or neither"),
                      {}},
                     true);
  }
  const auto events = published(model);
  if (events.empty()) {
    return fail_with({expected,
                      msg("the relay has published nothing"),
                      msg("select the rows of outbox that are not sent, and publish each one"),
                      {}});
  }
  const auto rows = rows_of(model, "orders");
  const std::string late = order_in(model.run.list(late_list).at(0)).id;
  for (const std::string& id : rows) {
    if (id != late && !events.contains(id)) {
      return fail_with({expected, msg("the order {} has no event", shown(id)),
                        msg("a relay was killed before the broker had this event. Set sent = true "
                            "after the broker's answer, not before"),
                        model.fault_line(lost_fault)});
    }
  }
  return pass_with(expected, msg("{} orders, {} events", rows.size(), events.size()));
}

Finding late_order_is_published(const Model& model) {
  const Message expected = msg("an order that is committed late has an event, too");
  const std::string late = order_in(model.run.list(late_list).at(0)).id;
  const auto rows = rows_of(model, "orders");
  if (std::ranges::find(rows, late) == rows.end()) {
    return fail_with(
        {expected,
         msg("that order is not committed yet: it waits for the third relay's first event"),
         msg("after a restart, the relay continues with the rows that are not sent"),
         {}});
  }
  if (!published(model).contains(late)) {
    return fail_with(
        {expected,
         msg("{} is row 1 of outbox, was committed after the rows 2 to {}, and has no event",
             shown(late), rows.size()),
         msg("a row gets its number at the insert, and becomes visible at the commit. Select the "
             "rows that are not sent, not the rows after the last number"),
         {}});
  }
  return pass_with(expected, verbatim(shown(late)));
}

// Order id -> the amounts of its invoices. A row is "kfmwqzr|17".
std::map<std::string, std::vector<std::string>> invoices_in(const Model& model) {
  std::map<std::string, std::vector<std::string>> invoices;
  for (const std::string& row : rows_of(model, "invoices")) {
    const size_t bar = row.find('|');
    invoices[row.substr(0, bar)].push_back(row.substr(std::min(bar, row.size() - 1) + 1));
  }
  return invoices;
}

Finding orders_have_one_invoice(const Model& model) {
  const Message expected = msg("each order has one invoice, with its amount");
  const auto invoices = invoices_in(model);
  const auto events = published(model);
  for (const auto& [id, amounts] : invoices) {
    const auto event = events.find(id);
    if (amounts.size() > 1) {
      Message saw = msg("{} has {} invoices", shown(id), amounts.size());
      if (event != events.end() && event->second.size() > 1) {
        const std::vector<Message> frames(event->second.begin(), event->second.end());
        saw = msg("{}; its event was sent in frames {}", saw, joined(frames, msg(" and ")));
      }
      return fail_with(
          {expected, saw,
           msg("the second relay did not know that the broker had the event. Insert the order's id "
               "into handled, in the transaction of the invoice. If the id exists, skip the event"),
           model.fault_line(appended_fault)},
          true);
    }
  }
  size_t checked = 0;
  for (const char* list : {"orders", late_list, branch_list}) {
    for (const std::string& line : model.run.list(list)) {
      const Order order = order_in(line);
      const auto found = invoices.find(order.id);
      if (order.amount > amount_max) {
        continue;
      }
      ++checked;
      if (found == invoices.end()) {
        return fail_with(
            {expected,
             msg("{} has no invoice", shown(order.id)),
             list == branch_list
                 ? msg("the branch wrote this event before the run. Begin at the earliest offset, "
                       "and write an invoice for each event")
                 : msg("write an invoice for each event. Commit its offset after that"),
             {}});
      }
      if (found->second[0] != std::to_string(order.amount)) {
        return fail_with({expected,
                          msg("the invoice of {} says {}", shown(line), shown(found->second[0])),
                          msg("the amount is the second word of the event"),
                          {}});
      }
    }
  }
  return pass_with(expected, plural("{} invoice", "{} invoices", checked));
}

constexpr Rule lab_rules[] = {
    {"16.1", msgid("the shop writes to one place"),
     msgid("No transaction spans PostgreSQL and Kafka. A program that writes to both can die\n"
           "between the two writes, in whichever order it does them. A retry does not help:\n"
           "after the crash nobody knows what is missing. With an outbox, the shop writes\n"
           "order and event in one transaction of the database.\n"
           "Read on: labs/16_postgres/README.md"),
     shop_writes_to_one_place},
    {"16.2", msgid("accepted orders are stored"),
     msgid("The table orders has a limit for the amount. An order above it fails, and its\n"
           "transaction is rolled back, with the event. The shop continues with the next one.\n"
           "Read on: labs/16_postgres/README.md"),
     accepted_orders_are_stored},
    {"16.3", msgid("orders and events agree"),
     msgid("The relay marks in the outbox what it has sent. If it does so before the\n"
           "broker's answer and then dies, nobody sends the event. If it waits for the\n"
           "answer and dies before it marks the row, the event is sent twice. The sink can\n"
           "repair a duplicate, but not a loss.\n"
           "Read on: notes/acks.md"),
     orders_and_events_agree},
    {"16.4", msgid("late commits are published"),
     msgid("A PostgreSQL sequence gives out its numbers at the insert. If two transactions\n"
           "overlap, the one with the higher number may commit first. A relay that asks for\n"
           "\"id > last id\" never sees the other one.\n"
           "Read on: labs/16_postgres/README.md"),
     late_order_is_published},
    {"16.5", msgid("each order has one invoice"),
     msgid("The relay delivers each event at least once. So the sink must recognize an event\n"
           "that it has handled. It notes the order's id in the transaction of the invoice:\n"
           "a crash then leaves both or neither.\n"
           "Read on: notes/delivery.md"),
     orders_have_one_invoice},
};

}  // namespace

LabCode postgres_lab() {
  return {.id = "16",
          .make_data = make_data,
          .rules = lab_rules,
          .make_files = nullptr,
          .cue = cue,
          .idle_limit_s = 12};
}

}  // namespace kraftlab
