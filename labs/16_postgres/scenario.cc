#include "labs/16_postgres/scenario.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "labs/grader/model/action.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/model/table_view.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab::postgres {
namespace {

constexpr size_t late_from_end = 3;  // The late order is the third from the end of other_orders().

// labs/16_postgres/database_schema.h explains the schema `grader`.
constexpr const char* tables = R"sql(
set role lab;
create table orders (id text primary key, amount int not null check (amount <= 900),
                     txid bigint not null default txid_current());
create table outbox (id bigserial primary key, event text not null,
                     sent boolean not null default false,
                     txid bigint not null default txid_current());
create table invoices (order_id text not null, amount int not null);
create table handled (order_id text primary key);
reset role;
call grader.trace('orders'); call grader.trace('outbox');
call grader.trace('invoices'); call grader.trace('handled');
insert into grader.watched values
  ('orders', 'select id, amount, txid from orders order by txid, id'),
  ('outbox', 'select id, event, sent, txid from outbox order by id'),
  ('invoices', 'select order_id, amount from invoices order by order_id, amount'),
  ('handled', 'select order_id from handled order by order_id'),
  ('apart', $$select o.content->>'id' as id, min(o.txid) as order_txid, min(e.txid) as event_txid
              from grader.writes o left join grader.writes e
                on e.relation = 'outbox' and strpos(e.content->>'event', o.content->>'id') > 0
              where o.relation = 'orders' and o.content is not null
              group by 1 having min(o.txid) is distinct from min(e.txid) order by 2, 1$$),
  ('other_writers', $$select distinct program, relation from grader.writes
                      where (relation = 'invoices' and program <> 'sink') or
                            (relation = 'orders' and program not in ('shop', 'grader'))
                      order by 1, 2$$),
  ('added_tables', $$select relation, program, least(count(distinct txid), 3) as commits
                     from grader.own_writes group by 1, 2 order by 1, 2$$);
)sql";

// The sink may delete a second invoice before the grader reads the table, so a trigger records each
// second invoice at its commit.
constexpr const char* second_invoices = R"sql(
create table grader.repeats (order_id text, amount int);
create function grader.note_second_invoice() returns trigger language plpgsql security definer as $$
begin
  insert into grader.repeats
  select order_id, amount from public.invoices where order_id = new.order_id offset 1;
  return null;
end $$;
create constraint trigger grader_0 after insert on invoices
initially deferred for each row execute function grader.note_second_invoice();
insert into grader.watched values
  ('second_invoices', 'select distinct order_id, amount from grader.repeats order by 1, 2');
)sql";

// This function decides when a program may crash at a database commit. The shop crashes before its
// first commit and after its last, so it need not know where to resume. The relay's crashes at
// Produce come first, because a held commit would hide that it does not wait for the broker's
// response. Its crashes at commits wait for the second of other_orders(), and so for the rejection,
// because a rollback would undo what the relay did about the rejection.
constexpr const char* crashes_due = R"sql(
create or replace function grader.is_due(who text, moment text) returns boolean language sql as $$
  select case who when 'shop' then moment = 'before' or (select count(*) from public.orders) >= {}
                  when 'relay' then (select count(*) from grader.crashes where program = who) >= 2{}
                  else true end $$;
)sql";

// Before the sink's first invoice, one database commit takes longer than auto.commit.interval.ms,
// so a client that commits offsets in the background does so then. This delay waits for the sink's
// first crash, which would cut it short.
constexpr const char* slow_commit = R"sql(
create sequence grader.slow_commits;
create or replace function grader.delay(who text, step text) returns interval language sql as $$
  select case when who <> 'sink' or step !~ 'invoices' then interval '0'
              when not exists (select from grader.crashes where program = who) then interval '0'
              when nextval('grader.slow_commits') = 1 then interval '5.2 s'
              else interval '0' end $$;
)sql";

// This trigger fails the first insert of one order's invoice. It counts the attempts in a sequence,
// because a rollback does not undo that.
constexpr const char* database_error = R"sql(
create sequence grader.failed_inserts;
create function grader.fail_once() returns trigger language plpgsql security definer as $$
begin
  if nextval('grader.failed_inserts') = 1 then
    raise 'deadlock detected' using errcode = 'deadlock_detected', hint = 'The grader planned this.';
  end if;
  return new;
end $$;
create trigger grader_error before insert on invoices
for each row when (new.order_id = '{0}') execute function grader.fail_once();
insert into grader.watched values
  ('deadlocks', $$select '{0}' as order_id from grader.failed_inserts where is_called$$);
)sql";

// This statement returns when the relay has selected its rows and waits to mark them, or after a
// second. If the relay itself has locked the outbox, no order can come between its select and its
// update.
constexpr const char* await_marking = R"sql(
do $$ begin
  set local lock_timeout = '200ms';
  lock table outbox in share mode;
  for i in 1..100 loop
    exit when exists (select from pg_locks where relation = 'outbox'::regclass and not granted);
    perform pg_sleep(0.01);
  end loop;
exception when lock_not_available then
  raise log 'the outbox is locked';
end $$;
)sql";

int amount_of(const std::string& order) {
  return std::stoi(order.substr(order.find(' ')));
}

const std::string& order_after_late(const RunData& run, size_t places) {
  const Orders& others = run.list(".others");
  return others.at(others.size() - late_from_end + places);
}

// Returns the SQL that begins a transaction and inserts the order. `row` is the id for its row in
// `outbox`; without it, the table's sequence gives the id.
std::string begin_order(const std::string& order, const std::string& row = "") {
  return fmt::format("begin; insert into orders values ('{}', {}); insert into outbox {}'{}');",
                     id_of(order), amount_of(order),
                     row.empty() ? "(event) values (" : "(id, event) values (" + row + ", ", order);
}

// Returns the action that commits an order. The late order and the next one share one action, and
// that next order gets the lowest id in `outbox`.
action::RunSql commit_action(const RunData& run, const std::string& order) {
  const std::string& next = second_late_order(run);
  return {
      order == late_order(run) || order == next
          ? fmt::format("commit prepared 'late'; {}{}commit", begin_order(next, "1"), await_marking)
          : fmt::format("{} commit", begin_order(order))};
}

bool has_first_invoice_crash(const Model& model) {
  return std::ranges::any_of(actions_of<action::CrashAtCommit>(model),
                             [](const action::CrashAtCommit& crash) {
                               return crash.is_after() && crash.tables.contains("invoices");
                             });
}

}  // namespace

std::string id_of(const std::string& order) {
  return order.substr(0, order.find(' '));
}

std::string with_single_spaces(const std::string& event) {
  std::string text;
  std::istringstream words(event);
  for (std::string word; words >> word;) {
    text += text.empty() ? word : " " + word;
  }
  return text;
}

Orders accepted_orders(const RunData& run) {
  Orders orders = run.list("orders");
  std::erase_if(orders, [](const std::string& order) { return amount_of(order) > amount_max; });
  return orders;
}

Orders other_orders(const RunData& run) {
  return run.list(".others");
}

const std::string& late_order(const RunData& run) {
  return order_after_late(run, 0);
}

const std::string& second_late_order(const RunData& run) {
  return order_after_late(run, 1);
}

const std::string& last_order(const RunData& run) {
  return order_after_late(run, 2);
}

std::string prepare_late_order(const RunData& run) {
  return begin_order(late_order(run)) + " prepare transaction 'late';";
}

std::vector<const Record*> events_of(const Model& model, const std::string& order) {
  const std::string id = id_of(order);
  std::vector<const Record*> events;
  for (const Record& record : model.records) {
    if (record.is_committed() && record.topic == events_topic && record.value &&
        record.value->contains(id) && with_single_spaces(*record.value) == order) {
      events.push_back(&record);
    }
  }
  return events;
}

bool has_had_deadlock(const Model& model, const std::string& order) {
  const auto rows = latest_table(model, "deadlocks").rows;
  return !rows.empty() && rows[0].at(0) == id_of(order);
}

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "16", .seed = seed, .lab_version = 8};
  const auto add = [&](const char* list, uint64_t count, uint64_t lowest = 1,
                       uint64_t highest = amount_max) {
    for (; count > 0; --count) {
      const std::string id = make.word(7);
      data.lists[list].push_back(fmt::format("{} {}", id, make.number(lowest, highest)));
    }
  };
  add("orders", make.number(5, 8));
  add("orders", 1, 1000, 5000);
  add("orders", make.number(5, 8));
  add("branch", make.number(3, 4));
  add(".others", 5 + late_from_end);
  const std::string after_rejection = fmt::format(
      " and exists (select from public.orders where id = '{}')", id_of(data.list(".others").at(1)));
  data.lists[".repeated"] = {data.list("branch").front()};
  data.database.schema = {tables,
                          second_invoices,
                          fmt::format(crashes_due, accepted_orders(data).size(), after_rejection),
                          slow_commit,
                          "select nextval('outbox_id_seq');",
                          fmt::format(database_error, id_of(last_order(data))),
                          prepare_late_order(data)};
  data.database.consumers = {sink_program};
  data.topics = {{.name = events_topic, .fill = "branch", .secret = true}};
  data.faults = {fmt::format("crash ROLE=relay writing events from record {} of events",
                             data.list("branch").size() + 1),
                 "crash ROLE=sink reading events",
                 fmt::format("reject ROLE=relay writing events from record {} of events{}",
                             data.list("branch").size() + 1, rejection_options())};
  data.broker = with_session_timeout(2'000);
  data.together = true;
  for (const char* role : {"shop", "relay", "sink"}) {
    data.acts.push_back({{"ROLE", role}, {"PGUSER", role}});
  }
  return data;
}

std::vector<Action> cue(const Model& model) {
  std::vector<Action> due = {action::StartProgram{2}, action::StartProgram{3}};
  for (const action::CrashAtCommit& crash : actions_of<action::CrashAtCommit>(model)) {
    due.emplace_back(crash);
  }
  if (has_had_deadlock(model, last_order(model.run)) &&
      find_program(model, sink_program, ProgramState::Is::Ended) != nullptr) {
    due.emplace_back(action::RestartProgram{sink_program});
  }
  bool has_repeats = false;
  for (const std::string& order : accepted_orders(model.run)) {
    const size_t copies = events_of(model, order).size();
    if (copies == 0) {
      return due;
    }
    has_repeats = has_repeats || copies > 1;
  }
  for (const std::string& order : other_orders(model.run)) {
    if (order == last_order(model.run)) {
      if (has_repeats && !has_first_invoice_crash(model)) {
        // Wait for that crash, or one batch could have both the branch's event and its repeat.
        break;
      }
      due.emplace_back(action::CrashProgram{2, "it has published every order"});
      // The relay's repeats follow their originals at once, so a sink could recognize them from
      // memory. This repeat comes after a restart of the sink. It is left out if the relay never
      // repeats an event.
      if (has_repeats) {
        due.emplace_back(action::SendList{".repeated", "events"});
      }
    }
    due.emplace_back(commit_action(model.run, order));
    if (events_of(model, order).empty()) {
      break;
    }
  }
  return due;
}

}  // namespace kraftlab::postgres
