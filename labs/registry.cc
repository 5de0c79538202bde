// The labs that can be graded, in the order of the course. A new lab is one row here.
#include <algorithm>
#include <array>

#include "labs/01_first_message/rules.h"
#include "labs/02_first_program/rules.h"
#include "labs/03_listeners/rules.h"
#include "labs/04_keys/rules.h"
#include "labs/05_segments/rules.h"
#include "labs/06_retention/rules.h"
#include "labs/07_acks/rules.h"
#include "labs/08_idempotence/rules.h"
#include "labs/09_batching/rules.h"
#include "labs/10_groups/rules.h"
#include "labs/11_delivery/rules.h"
#include "labs/12_exactly_once/rules.h"
#include "labs/13_two_brokers/rules.h"
#include "labs/14_unclean_election/rules.h"
#include "labs/15_quorum/rules.h"
#include "labs/16_postgres/database.h"
#include "labs/16_postgres/rules.h"
#include "labs/17_incident/rules.h"
#include "labs/18_own_broker/rules.h"
#include "labs/19_queue/rules.h"
#include "labs/20_security/rules.h"
#include "labs/20_security/run_security.h"
#include "labs/21_dead_letters/rules.h"
#include "labs/22_schemas/rules.h"
#include "labs/23_windows/rules.h"
#include "labs/24_connect/rules.h"
#include "labs/25_operate/rules.h"
#include "labs/26_shop/rules.h"
#include "labs/30_slow_calls/rules.h"
#include "labs/grader/declarative/declared_lab.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {

std::span<const LabCode> all_labs() {
  // No lab includes another. So any lab's data can ask for the fixtures of labs 06, 16 and 20.
  const auto with_shared_fixtures = [](auto all) {
    for (LabCode& lab : all) {
      for (const auto shared : {nights_fixture, database_fixture, security_fixture}) {
        if (std::ranges::count(lab.fixtures, shared) == 0) {
          lab.fixtures.push_back(shared);
        }
      }
    }
    return all;
  };
  static const auto labs = with_shared_fixtures(std::array{
      first_message_lab(), first_program_lab(),    listeners_lab(),
      keys_lab(),          segments_lab(),         retention_lab(),
      acks_lab(),          idempotence_lab(),      batching_lab(),
      groups_lab(),        delivery_lab(),         exactly_once_lab(),
      two_brokers_lab(),   unclean_election_lab(), quorum_lab(),
      postgres_lab(),      incident_lab(),         own_broker_lab(),
      queue_lab(),         security_lab(),         dead_letters_lab(),
      schemas_lab(),       windows_lab(),          connect_lab(),
      operate_lab(),       shop_lab(),             slow_calls_lab(),
  });
  return labs;
}

const LabCode* find_lab(std::string_view id) {
  for (const LabCode& lab : all_labs()) {
    if (lab.id == id) {
      return &lab;
    }
  }
  return declarative::find_declared_lab(id);
}

}  // namespace kraftlab
