// OAUTHBEARER without a node: the edges of a token's life, unusable keys, and both sides of a login.
// conformance/oauthbearer_test.py has the signatures, and compares the rules with Apache Kafka's.
#include "broker/core/security/bearer_token.h"

#include <gtest/gtest.h>

#include "broker/core/security/sasl_mechanisms.h"

namespace kafka {
namespace {

std::string token_with(const std::string& claims) {
  return to_base64url(R"({"alg":"none"})") + "." + to_base64url(claims) + ".";
}

TEST(BearerToken, LastsFromItsIssueUntilJustBeforeItsExpiry) {
  const std::string token = token_with(R"({"sub":"anna","iat":10,"exp":20.5})");
  EXPECT_FALSE(check_bearer_token(token, {}, 9999));
  EXPECT_EQ(check_bearer_token(token, {}, 10'000).value().expires_wall_ms, 20'500);
  EXPECT_TRUE(check_bearer_token(token, {}, 20'499));
  EXPECT_FALSE(check_bearer_token(token, {}, 20'500));
  EXPECT_TRUE(check_bearer_token(token, {.clock_skew_ms = 1}, 9999));
  EXPECT_TRUE(check_bearer_token(token, {.clock_skew_ms = 1}, 20'500));
}

TEST(BearerToken, ExtremeClaimsDoNoHarm) {
  EXPECT_GT(check_bearer_token(token_with(R"({"sub":"a","exp":1e300})"), {}, 0)->expires_wall_ms,
            0);
  EXPECT_FALSE(check_bearer_token(token_with(R"({"sub":"a","exp":-1e300})"), {}, 0));
  const std::string deep = std::string(200'000, '[') + std::string(200'000, ']');
  EXPECT_TRUE(check_bearer_token(token_with(R"({"sub":"a","exp":1,"scope":)" + deep + "}"), {}, 0));
}

TEST(BearerToken, IsMadeFromJaasOptions) {
  const std::string token = make_unsigned_token({{"unsecuredLoginStringClaim_sub", "a\"b"},
                                                 {"unsecuredLoginListClaim_scope", "|read|write"},
                                                 {"unsecuredLoginLifetimeSeconds", "7"}},
                                                5000)
                                .value();
  const auto bearer = check_bearer_token(token, {.required_scope = {"write", "read"}}, 5000);
  EXPECT_EQ(bearer.value().user, "a\"b");
  EXPECT_EQ(bearer->expires_wall_ms, 12'000);
  EXPECT_FALSE(make_unsigned_token({{"unsecuredLoginNumberClaim_level", "high"}}, 0));
}

TEST(JsonWebKeys, OnlyStrongKeysForSignaturesAreKept) {
  const auto rsa = [](size_t bytes, const std::string& more) {
    return parse_json_web_keys(
        R"({"keys":[7,{"kty":"oct","k":"AA"},{"kty":"RSA","e":"AQAB","n":")" +
        to_base64url(std::string(bytes, '\xFF')) + "\"" + more + "}]}");
  };
  EXPECT_EQ(rsa(256, "").value().at(0).algorithms.size(), 3U);
  EXPECT_EQ(rsa(256, R"(,"alg":"RS384")").value().at(0).algorithms.at(0), "RS384");
  EXPECT_TRUE(rsa(255, "").value().empty());
  for (const char* more : {R"(,"use":"enc")", R"(,"key_ops":["encrypt"])", R"(,"alg":"PS256")"}) {
    EXPECT_TRUE(rsa(256, more).value().empty()) << more;
  }
  const char* off_the_curve = R"({"keys":[{"kty":"EC","crv":"P-256","x":"AA","y":"AA"}]})";
  EXPECT_TRUE(parse_json_web_keys(off_the_curve).value().empty());
  EXPECT_FALSE(parse_json_web_keys("-----BEGIN PUBLIC KEY-----"));
}

TEST(BearerLogin, ARefusedClientGivesUpAndGetsNoSecondTry) {
  const std::map<std::string, std::string> passwords;
  const BearerRules rules;
  const SaslServer::Credentials credentials{.passwords = passwords, .bearer = &rules};
  std::string token = "bad";
  SaslClient client({.mechanism = "OAUTHBEARER",
                     .bearer_token = [&] { return token; },
                     .extensions = {{"trace", "1"}}},
                    "");
  EXPECT_EQ(client.first_token(), "n,,\1auth=Bearer bad\1trace=1\1\1");
  SaslServer server("OAUTHBEARER", "");
  const std::string refusal = server.answer(*client.first_token(), credentials).value();
  EXPECT_EQ(client.answer(refusal).value(), "\1");
  EXPECT_FALSE(client.answer(""));
  token = token_with(R"({"sub":"anna","exp":1})");
  EXPECT_FALSE(server.answer(*client.first_token(), credentials));
  EXPECT_EQ(SaslServer("OAUTHBEARER", "").answer(*client.first_token(), credentials), "");
}

}  // namespace
}  // namespace kafka
