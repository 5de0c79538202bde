// Referee: follows a run's evidence entry by entry, and finds the first thing that a correct broker
// would not have done. The harness asks it during the run when to stop; the rules ask a new one afterwards.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/evidence/format.h"
#include "labs/18_own_broker/groups.h"
#include "labs/18_own_broker/logs.h"
#include "labs/grader/model/run_data.h"

namespace kraftlab::own_broker {

inline constexpr int listen_limit_s = 30;
inline constexpr int answer_limit_s = 5;

// The evidence names the recorder's faults with these texts.
inline constexpr const char* split_fault = "split the request";
inline constexpr const char* glue_fault = "glue the requests";
inline constexpr const char* lose_fault = "lose Produce";

Topics topics_of(const RunData& data);
std::string stage_text(int stage);  // Returns a path such as "stages/04_produce.md".
bool is_answered(const Request& request);
// Whether the broker must close the connection: the request has an API or a version that the broker
// lacks, or records that are not one whole batch.
bool must_close(const Request& request);

class Referee {
 public:
  explicit Referee(const RunData& data) : topics_(topics_of(data)), logs_(topics_) {}

  // Checks the next entry of the evidence. After an objection, it ignores all entries.
  void take(const kafka::evidence::Entry& entry);

  int stage() const { return stage_; }  // The current stage. All earlier stages have passed.
  const std::optional<Finding>& objection() const { return objection_; }
  // Returns the stage's last request that got a correct response, or 0.
  Frame witness(int stage) const;

  // Whether a correct broker may still be holding this request back.
  bool may_wait(uint64_t frame, int64_t now_us) const;
  const Request& last_request() const { return requests_.back(); }
  const Logs& logs() const { return logs_; }
  const Groups& groups() const { return groups_; }

 private:
  void take_request(const kafka::evidence::Entry& entry);
  void take_answer(const kafka::evidence::Entry& entry);
  void take_note(const Note& note);
  void take_program_event(const std::string& text);
  void object(Finding finding, const Request* request);
  bool has_layout(const Request& request) const;

  void check(Answer& answer);
  void check_correlation_id(Answer& answer) const;
  void check_address(Answer& answer, const Field& broker) const;
  void check_metadata(Answer& answer) const;
  Finding without_answer(const Request& request, const Note& note) const;
  Message why_late(const Request& request) const;

  Topics topics_;
  Logs logs_;
  Groups groups_;
  int64_t port_ = 0;
  int stage_ = 1;
  std::vector<Request> requests_;  // Frame N has the index N - 1.
  // Maps a connection's number and a request's position on it to the index in requests_.
  std::map<std::pair<uint64_t, uint64_t>, size_t> positions_;
  std::map<int, Frame> witnesses_;
  // The Produce whose response the recorder has dropped. It is 0 again once the retry has its
  // response.
  Frame lost_;
  std::optional<Finding> objection_;
};

}  // namespace kraftlab::own_broker
