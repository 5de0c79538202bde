// Lab 16: the differences of its earlier versions, whose runs the grader still judges.
#include <fmt/format.h>

#include "labs/16_postgres/scenario.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab::postgres {

RunData earlier_data(uint64_t seed, int version) {
  RunData data = as_version(make_data(seed), version, /*oldest=*/4);
  std::vector<std::string>& schema = data.database.schema;
  if (version < 8) {
    replace_in(data.faults.back(), " times 12", " times 4");
  }
  if (version < 7) {  // No insert failed with a deadlock.
    schema.erase(schema.end() - 2);
  }
  if (version < 6) {  // The relay's crashes at commits did not wait for the other program's orders.
    replace_in(schema.at(2),
               fmt::format(" and exists (select from public.orders where id = '{}')",
                           id_of(data.list(".others").at(1))),
               "");
    data.lists[".others"].resize(6);
    schema.back() = prepare_late_order(data);
  }
  if (version < 5) {  // No number of the outbox was reserved, and there was no rejection.
    schema.erase(schema.end() - 2);
    data.faults.pop_back();
  }
  return data;
}

}  // namespace kraftlab::postgres
