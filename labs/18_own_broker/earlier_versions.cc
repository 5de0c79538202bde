// Lab 18: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/18_own_broker/stages.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab::own_broker {

RunData earlier_data(uint64_t seed, int version) {
  RunData data = as_version(make_data(seed), version, /*oldest=*/1);
  if (version < 2) {  // There were three topics.
    std::string& topics = data.served_topics.at(0);
    topics.erase(topics.rfind(','));
    data.acts = {{{"TOPICS", topics}}};
    data.topics.pop_back();
  }
  return data;
}

}  // namespace kraftlab::own_broker
