// The pure parts of authentication: JAAS, principal mapping, and the SASL mechanisms.
#include <gtest/gtest.h>

#include "broker/core/security/jaas.h"
#include "broker/core/security/key_store.h"
#include "broker/core/security/principal_mapping.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "broker/core/security/scram_option.h"

namespace kafka {
namespace {

void no_warning(const std::string& sentence) {
  ADD_FAILURE() << sentence;
}

TEST(Jaas, AModuleHasQuotedAndBareOptions) {
  const auto module = parse_jaas_module(
      R"(a.B Required name=x.y /* c */ pass = "a \"b\";\101" z='${a}';)", no_warning);
  ASSERT_TRUE(module) << module.error().message;
  EXPECT_EQ(*module, (JaasModule{"a.B", {{"name", "x.y"}, {"pass", "a \"b\";A"}, {"z", "${a}"}}}));
}

TEST(Jaas, APathWithoutQuotesIsReadWithAWarning) {
  int warnings = 0;
  const auto module = parse_jaas_module("a.B required name=x/y;", [&](auto&) { ++warnings; });
  EXPECT_EQ(module.value().options.at("name"), "x/y");
  EXPECT_EQ(warnings, 1);
}

TEST(Jaas, AFileHasSystemProperties) {
  const auto read = [](const std::string& value) {
    return parse_jaas_file("S { a.B required x=\"" + value + "\"; };", {{"a", "b"}}, no_warning);
  };
  EXPECT_EQ(read("${a}${/}c").value().at("S").at(0).options.at("x"), "b/c");
  EXPECT_FALSE(read("${unset}"));
}

TEST(Jaas, AnErrorNamesItsLine) {
  const auto why = [](std::string_view text) {
    return parse_jaas_file(text, {}, no_warning).error().message;
  };
  EXPECT_EQ(why("S {\n a.B required x=y\n};"),
            "line 3: expected an option, or ; after the last one");
  EXPECT_EQ(why("S { a.B required; }"), "line 1: expected ; after }");
  EXPECT_EQ(why("S { a.B x=1; };"), "line 1: expected the word required after the class");
  EXPECT_FALSE(parse_jaas_module("a.B required; a.C required;", no_warning));
}

TEST(PrincipalMappingRules, TheFirstWholeMatchDecides) {
  const auto mapping = PrincipalMapping::parse(
      R"(RULE:^CN=(.*?),OU=Services.*$/$1/L, RULE:CN=(.*?),O=(a\/b)/$1@$2\/$3/U,RULE:CN=x/y/)");
  ASSERT_TRUE(mapping) << mapping.error().message;
  EXPECT_EQ(mapping->name_for("CN=Shop,OU=Services,O=a/b"), "shop");
  EXPECT_EQ(mapping->name_for("CN=Anna,O=a/b"), "ANNA@A/B/$3");
  EXPECT_EQ(mapping->name_for("CN=xx"), std::nullopt);
  EXPECT_TRUE(PrincipalMapping::parse("RULE:CN=x/y/,,DEFAULT, ,"));
  EXPECT_EQ(PrincipalMapping::parse("RULE:CN=x/y/,DEFAULT")->name_for("CN=xx"), "CN=xx");
}

TEST(KeyStores, OtherBytesAreRefused) {
  EXPECT_FALSE(read_key_store("", {"", ""}, no_warning));
  EXPECT_FALSE(read_key_store("\xFE\xED\xFE\xED" + std::string(60, '\xFF'), {"", "x"}, no_warning));
}

// The example of RFC 7677, section 3.
class ScramExample : public testing::Test {
 protected:
  static constexpr const char* client_nonce = "rOprNGfwEbeRWgbNEkqO";

  Result<std::string> serve(const std::string& token) {
    return server_.answer(token, {{}, [this](int8_t, const std::string& user) {
                                    return user == credential_.name ? &credential_ : nullptr;
                                  }});
  }

  SeededRandom random_{1};
  UserScramCredentialRecord credential_ =
      parse_scram_option(
          R"(SCRAM-SHA-256=[name=user,password=pencil,salt="W22ZaJ0SNY7soEsUEjb6gQ=="])", random_)
          .value();
  SaslServer server_{"SCRAM-SHA-256", "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"};
};

TEST_F(ScramExample, BothSidesProveThemselves) {
  SaslClient client({"SCRAM-SHA-256", "user", "pencil"}, client_nonce);
  const std::string proof =
      client.answer(serve(client.first_token().value()).value()).value().value();
  EXPECT_TRUE(proof.ends_with(",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="));
  EXPECT_FALSE(server_.is_complete());
  const std::string signature = serve(proof).value();
  EXPECT_EQ(signature, "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
  EXPECT_TRUE(server_.is_complete());
  EXPECT_FALSE(client.answer("v=AAAA"));
  EXPECT_EQ(client.answer(signature).value(), std::nullopt);
}

TEST_F(ScramExample, AWrongPasswordFails) {
  SaslClient client({"SCRAM-SHA-256", "user", "pen"}, client_nonce);
  EXPECT_FALSE(serve(client.answer(serve(client.first_token().value()).value()).value().value()));
}

TEST_F(ScramExample, AProofForAnotherNonceFails) {
  SaslClient client({"SCRAM-SHA-256", "user", "pencil"}, client_nonce);
  std::string challenge = serve(client.first_token().value()).value();
  challenge.insert(challenge.find(",s="), "x");
  EXPECT_FALSE(serve(client.answer(challenge).value().value()));
}

TEST_F(ScramExample, AnOptionsErrorHasNoPassword) {
  for (const char* text : {"PLAIN=[name=a,password=pencil]", "SCRAM-SHA-256=[password=pencil]",
                           "SCRAM-SHA-256=[name=a,password=x,pencil]",
                           "SCRAM-SHA-512=[name=a,password=pencil,iterations=1]"}) {
    const auto parsed = parse_scram_option(text, random_);
    ASSERT_FALSE(parsed) << text;
    EXPECT_FALSE(parsed.error().message.contains("pencil"));
  }
}

}  // namespace
}  // namespace kafka
