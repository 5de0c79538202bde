// Gate: who may ask the console. Any page that is open in the same browser can send requests to a
// port of this machine, and a name of its own may point to 127.0.0.1 (DNS rebinding). So:
//
//   every request            `Host` is one of the console's own names, with any port: it may be forwarded
//   WebSockets, POST, DELETE `Origin` is that `Host`, or one of the names with the console's own port
//   POST                     JSON: a form of another page cannot send that
//   another address than loopback: a token, once in the address, from then on in a cookie
//   a learner's files        that token also on loopback, where every user of the machine can ask. It is
//                            in `Authorization` there: a cookie would also go to other users' ports
//
// --read-only refuses every POST and DELETE but the ones that only show a run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/console/server/http.h"

namespace kraftlab::console {

class Gate {
 public:
  struct Plan {
    std::vector<std::string> names;  // besides 127.0.0.1, localhost and [::1]
    uint16_t port = 0;
    std::string token;  // empty: nobody needs one, and nobody can prove to be the learner
    bool read_only = false;
    bool is_local = false;  // only a learner's files need the token
  };
  explicit Gate(Plan plan) : plan_(std::move(plan)) {}

  // Throws the Refusal. An Answer is a redirection that leaves the token in a cookie.
  std::optional<Answer> check(const Request& request, const Caller& caller) const;
  bool is_learner(const Caller& caller) const;
  bool is_read_only() const { return plan_.read_only; }

 private:
  bool is_ours(std::string_view host) const;
  bool has_token(std::string_view cookies) const;
  bool is_token(std::string_view text) const;

  Plan plan_;
};

}  // namespace kraftlab::console
