// IdentityProviders: the sources of OAUTHBEARER's keys and tokens. As in Apache Kafka, each URL
// must be listed in the system property org.apache.kafka.sasl.oauthbearer.allowed.urls.
//
//   file:           read at each login
//   http:, https:   fetched by a Refresher, so no login waits for it
//
// `options` are the JAAS module's options. Their ssl.* entries configure the trust for https.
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

  // Prepares a client's login. `handler` is sasl.login.callback.handler.class. Without a handler,
  // tokens are unsigned and are built from the options.
  Result<SaslClient::Login> open_login(const std::string& handler, const Settings& settings,
                                       const JaasOptions& options);

  // Before this call, open_keys() and open_login() wait for the provider's first response, and fail
  // without one. After it, they never wait.
  void end_waiting() { may_wait_ = false; }
  // Stops the refreshers that no settings use any more, such as those with a replaced secret.
  void stop_unused() {
    std::erase_if(refreshers_, [](const auto& entry) { return entry.second.use_count() == 1; });
  }

 private:
  using TextSource = std::function<Result<std::string>()>;

  Result<TextSource> open_token(const Settings& settings, const JaasOptions& options);
  Result<std::shared_ptr<Refresher>> refresher(
      const std::string& request, const std::function<std::shared_ptr<Refresher>()>& make);

  // One refresher for each distinct HTTP request.
  std::map<std::string, std::shared_ptr<Refresher>> refreshers_;
  bool may_wait_ = true;
};

}  // namespace kafka
