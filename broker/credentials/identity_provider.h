// IdentityProviders: where the keys and tokens of OAUTHBEARER come from. A URL must stand in the
// system property org.apache.kafka.sasl.oauthbearer.allowed.urls, as for Apache Kafka.
//
//   file:           read at each login
//   http:, https:   fetched by a Refresher, so no login waits for it
//
// `options` are those of the JAAS module. Its ssl.* options say whom https trusts.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "broker/core/security/bearer_token.h"
#include "broker/core/security/jaas.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "broker/credentials/settings.h"
#include "protocol/result.h"

namespace kafka {

inline constexpr std::string_view bearer_package = "org.apache.kafka.common.security.oauthbearer.";

class Refresher;

class IdentityProviders {
 public:
  // Fills `rules.keys` and `rules.on_unknown_key`.
  Result<> open_keys(const Settings& settings, const JaasOptions& options, BearerRules& rules);

  // `handler` is sasl.login.callback.handler.class. Without one, tokens are unsigned and are made
  // from the options.
  Result<SaslClient::Login> open_login(const std::string& handler, const Settings& settings,
                                       const JaasOptions& options);

  // Until then, opening waits for a first answer and fails without one. Afterwards it never waits.
  void end_waiting() { may_wait_ = false; }
  // Ends the requests that no settings use any more, such as those with a replaced secret.
  void stop_unused() {
    std::erase_if(refreshers_, [](const auto& entry) { return entry.second.use_count() == 1; });
  }

 private:
  using TextSource = std::function<Result<std::string>()>;

  Result<TextSource> open_token(const Settings& settings, const JaasOptions& options);
  Result<std::shared_ptr<Refresher>> refresher(
      const std::string& request, const std::function<std::shared_ptr<Refresher>()>& make);

  std::map<std::string, std::shared_ptr<Refresher>> refreshers_;  // one for each kind of request
  bool may_wait_ = true;
};

}  // namespace kafka
