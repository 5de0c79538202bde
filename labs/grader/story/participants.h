// Participants: names the sender of each request for a story: "lab" for the grader, "n2" for node
// 2, and "c:shop" for a client.
//
// A client is named by its client id. The programs of a lab that run together have their own names.
// Outside a lab, processes that use one client id at the same time are "shop" and "shop (2)"; one
// that comes after another has left takes over its name, as after a restart.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

inline constexpr std::string_view lab_speaker = "lab";
inline constexpr std::string_view client_speaker_prefix = "c:";

// Returns a program's display name: "packer-1", "invoice-2", "Program 3", or "The program" if there
// is only one.
std::string name_of_act(const std::vector<Environment>& acts, int program);

class Participants {
 public:
  // Notes that a connection has closed. Call this before of() gets the requests of that time.
  void note_closed(uint64_t connection, int64_t time_us) { closed_[connection] = time_us; }

  // Returns the name of the sender of each of the model's exchanges.
  std::vector<std::string> of(const Model& model);

 private:
  struct Seat {
    std::string host;
    // The process id, or 0 if it is unknown. On a busy machine, a broker may not find it in time.
    int64_t process = 0;
    std::set<uint64_t> connections;
  };

  std::string client_name(const Model& model, const Exchange& exchange);
  void release(Seat& seat, int64_t time_us) const;

  std::map<uint64_t, int64_t> closed_;
  // The processes that share each client id. The second one is shown as "shop (2)".
  std::map<std::string, std::vector<Seat>> seats_;
};

}  // namespace kraftlab
