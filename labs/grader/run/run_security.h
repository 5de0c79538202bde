// RunSecurity: the listeners, certificates and users of a secured run. They are random, and not made
// from the seed, because the run's data is in the evidence.
//
//   listener         login          who has its address
//   SASL_SSL         SCRAM          the programs, in BOOTSTRAP
//   SASL_PLAINTEXT   PLAIN, SCRAM   the programs, in BOOTSTRAP_NO_TLS
//   IMPOSTORn        SCRAM          only program n, in BOOTSTRAP. A client must refuse its certificate
//   GRADER           PLAIN          the grader, which is a super user
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "broker/client/admin/admin_client.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/run_data.h"

namespace kraftlab {

class RunSecurity {
 public:
  // Writes certificates and passwords into the run's folder. `data` must outlive the result.
  static Result<RunSecurity> make(const RunData& data, const std::filesystem::path& folder);

  // Chooses the other ports. Returns the broker's properties for its listeners and their security.
  std::string listen(uint16_t port, uint16_t controller_port);
  // Once the broker runs: creates the topics, the SCRAM users and the observers' ACLs.
  Result<> prepare();
  // The run's data, with the addresses in its acts.
  [[nodiscard]] RunData with_addresses() const;
  Result<> carry_out(const Action& due);  // ChangePassword, Intrude or AppendList

 private:
  RunSecurity(const RunData& data, std::filesystem::path folder);

  [[nodiscard]] Result<> write_certificates() const;
  [[nodiscard]] Result<> hand_out_password(const std::string& user) const;
  [[nodiscard]] std::string address_of(std::string_view listener) const;
  [[nodiscard]] kafka::ClientProperties login_of(const std::string& user) const;
  [[nodiscard]] kafka::ToolResult<kafka::AdminClient> client_of(const std::string& user) const;
  [[nodiscard]] kafka::ToolResult<> store_password(kafka::AdminClient& grader,
                                                   const std::string& user) const;
  [[nodiscard]] kafka::ToolResult<> await_login(const std::string& user) const;
  [[nodiscard]] kafka::ToolResult<> set_up_broker() const;
  Result<> change_password(const std::string& user);

  const RunData* data_;
  std::filesystem::path folder_;
  std::map<std::string, std::string> passwords_;
  std::map<std::string, uint16_t, std::less<>> ports_;  // by listener
};

}  // namespace kraftlab
