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
#include <map>
#include <string>

#include "broker/client/admin/admin_client.h"
#include "labs/grader/run/fixture.h"

namespace kraftlab {

std::unique_ptr<RunFixture> security_fixture(const FixtureRun& run);

class RunSecurity : public RunFixture {
 public:
  using RunFixture::RunFixture;

  // Returns the broker's properties, and writes the certificates and passwords into the run's
  // folder.
  Result<std::string> listen(uint16_t port, uint16_t controller_port) override;
  // Also creates the SCRAM users, and the ACLs of the observers.
  Result<bool> create_topics() override;
  // Adds the listeners' addresses to each program's environment.
  Result<> start(CrewPlan& crew, RunData& data) override;
  // Handles the actions ChangePassword and Intrude.
  Result<bool> carry_out(const Action& due) override;

 private:
  Result<> write_secrets();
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

  std::map<std::string, std::string> passwords_;
  std::map<std::string, uint16_t, std::less<>> ports_;  // The key is the listener's name.
};

}  // namespace kraftlab
