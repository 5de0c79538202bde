// Recordings hold no credentials, and all else in them stays readable.
#include "broker/evidence/redaction.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "broker/evidence/format.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/17_sasl_handshake.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/33_alter_configs.h"
#include "protocol/api/36_sasl_authenticate.h"
#include "protocol/api/38_create_delegation_token.h"
#include "protocol/api/39_renew_delegation_token.h"
#include "protocol/api/40_expire_delegation_token.h"
#include "protocol/api/41_describe_delegation_token.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "protocol/api/51_alter_user_scram_credentials.h"
#include "protocol/api/58_envelope.h"
#include "protocol/api/59_fetch_snapshot.h"
#include "protocol/cluster_records.h"
#include "protocol/frame.h"
#include "protocol/record_batch.h"

namespace kafka::evidence {
namespace {

class RedactionTest : public ::testing::Test {
 protected:
  static constexpr const char* secret = "open-sesame";

  static Bytes secret_bytes() { return {bytes_of(secret).begin(), bytes_of(secret).end()}; }

  template <Message M>
  static Bytes asking(const M& request, int16_t version = M::max_version) {
    Writer out;
    EXPECT_TRUE(
        encode_request_frame({static_cast<int16_t>(M::key), version, 1, "admin"}, request, out));
    return {out.bytes().begin() + frame_size_bytes, out.bytes().end()};
  }

  template <Message M>
  static Bytes answering(const M& response, int16_t version = M::max_version) {
    Writer out;
    EXPECT_TRUE(encode_response_frame(version, 1, response, out));
    return {out.bytes().begin() + frame_size_bytes, out.bytes().end()};
  }

  static Entry entry_for(const Bytes& response) {
    return {.type = Type::Response, .frame = std::string(kafka::text_of(response))};
  }

  static std::string recorded(const Bytes& request, Entry response = {}) {
    Redaction redaction;
    const Bytes kept = redaction.on_request(0, 0, request).value_or(request);
    redaction.on_response(response);
    return std::string(kafka::text_of(kept)) + fill_holes(response);
  }

  // In every version, plain and in an Envelope.
  template <Message Request, Message Response>
  static void expect_hidden(const Request& request, const Response& response,
                            std::string_view kept = "admin") {
    for (int16_t version = Request::min_version; version <= Request::max_version; ++version) {
      const Bytes asked = asking(request, version);
      const Bytes answer = answering(response, version);
      const std::string plain = recorded(asked, entry_for(answer));
      const std::string enveloped =
          recorded(asking(EnvelopeRequest{.request_data = asked}),
                   entry_for(answering(EnvelopeResponse{.response_data = answer})));
      for (const std::string& text : {plain, enveloped}) {
        EXPECT_TRUE(!text.contains(secret) && text.contains("[hidden]") && text.contains(kept))
            << name(Request::key) << " v" << version;
      }
    }
  }

  static Bytes metadata_batch() {
    BatchBuilder batch;
    for (const MetadataRecord& record :
         {MetadataRecord(ConfigRecord{.name = "ssl.key.password", .value = secret}),
          MetadataRecord(UserScramCredentialRecord{.stored_key = secret_bytes()}),
          MetadataRecord(ConfigRecord{.name = "retention.ms", .value = "4711"})}) {
      batch.add(0, {}, encode_metadata_record(record, 0).value());
    }
    return batch.build();
  }

  static Entry fetched(Uuid topic) {
    FetchResponse response;
    response.responses.push_back({.topic_id = topic});
    response.responses[0].partitions.emplace_back().records = Records::of(metadata_batch());
    return entry_for(answering(response));
  }
};

TEST_F(RedactionTest, HidesSecretSettingsAndErrorsThatQuoteThem) {
  for (const char* setting :
       {"ssl.keystore.key", "listener.name.a.plain.sasl.jaas.config", "plugin.pin"}) {
    expect_hidden(
        AlterConfigsRequest{
            .resources = {{4, "1", {{setting, secret}, {"log.retention.ms", "4711"}}}}},
        AlterConfigsResponse{.responses = {{.error_message = secret}}}, "4711");
    expect_hidden(IncrementalAlterConfigsRequest{.resources = {{4, "1", {{setting, 0, secret}}}}},
                  IncrementalAlterConfigsResponse{.responses = {{.error_message = secret}}},
                  setting);
  }
  expect_hidden(CreateTopicsRequest{.topics = {{.configs = {{"S3.Password", secret},
                                                            {"retension.ms", "4711"}}}}},
                CreateTopicsResponse{.topics = {{.error_message = secret}}}, "4711");
}

TEST_F(RedactionTest, KeepsOnlyTheHeadersOfALongList) {
  IncrementalAlterConfigsRequest request;
  request.resources.assign(5000, {4, "1", {{"ssl.key.password", 0, secret}}});
  IncrementalAlterConfigsResponse response;
  response.responses.assign(5000, {.error_message = secret});
  const Bytes asked = asking(request);
  const Bytes answer = answering(response);
  for (const std::string& text :
       {recorded(asked, entry_for(answer)),
        recorded(asking(EnvelopeRequest{.request_data = asked}),
                 entry_for(answering(EnvelopeResponse{.response_data = answer})))}) {
    EXPECT_TRUE(text.contains("admin"));
    EXPECT_FALSE(text.contains(secret) || text.contains("ssl.key.password"));
  }
}

TEST_F(RedactionTest, HidesLoginsAndTokens) {
  const Bytes bytes = secret_bytes();
  expect_hidden(SaslAuthenticateRequest{bytes}, SaslAuthenticateResponse{.auth_bytes = bytes});
  expect_hidden(
      AlterUserScramCredentialsRequest{.upsertions = {{.salt = bytes, .salted_password = bytes}}},
      AlterUserScramCredentialsResponse{});
  expect_hidden(CreateDelegationTokenRequest{}, CreateDelegationTokenResponse{.hmac = bytes});
  expect_hidden(RenewDelegationTokenRequest{.hmac = bytes}, RenewDelegationTokenResponse{});
  expect_hidden(ExpireDelegationTokenRequest{.hmac = bytes}, ExpireDelegationTokenResponse{});
  expect_hidden(DescribeDelegationTokenRequest{},
                DescribeDelegationTokenResponse{.tokens = {{.hmac = bytes}}});
}

TEST_F(RedactionTest, KeepsNoByteOfBareTokens) {
  Redaction redaction;
  EXPECT_FALSE(redaction.on_request(0, 0, asking(SaslHandshakeRequest{"SCRAM-SHA-256"}, 0)));
  for (const uint64_t sequence : {1U, 2U}) {
    EXPECT_EQ(redaction.on_request(0, sequence, secret_bytes()),
              Bytes(secret_bytes().size(), 0xFF));
    Entry answer = entry_for(secret_bytes());
    answer.sequence = sequence;
    redaction.on_response(answer);
    EXPECT_EQ(answer.frame.find_first_not_of('\xFF'), std::string::npos);
  }
  EXPECT_FALSE(redaction.on_request(0, 3, asking(SaslHandshakeRequest{"PLAIN"})));
}

TEST_F(RedactionTest, KeepsNothingOfALoginThatCannotBeDecoded) {
  Bytes torn = asking(SaslAuthenticateRequest{secret_bytes()});
  torn.pop_back();
  EXPECT_FALSE(recorded(torn).contains(secret));
  const std::string bare = std::string("\0user\0", 6) + secret;
  EXPECT_FALSE(recorded({bare.begin(), bare.end()}).contains(secret));
}

TEST_F(RedactionTest, HidesMetadataRecordsWhereverTheirHoleIsCut) {
  const Bytes request = asking(FetchRequest{.topics = {{.topic_id = one_uuid}}});
  const std::string batch(kafka::text_of(metadata_batch()));
  for (size_t kept = 0; kept <= batch.size(); ++kept) {
    Entry entry = fetched(one_uuid);
    const auto position = static_cast<uint32_t>(entry.frame.find(batch));
    entry.frame.erase(position, batch.size());
    entry.holes.push_back({position, static_cast<uint32_t>(batch.size()), batch.substr(0, kept)});
    const std::string text = recorded(request, entry);
    EXPECT_TRUE(!text.contains("open") && (kept < batch.size() || text.contains("4711"))) << kept;
  }
  EXPECT_FALSE(recorded(request, fetched(one_uuid)).contains(secret));
  EXPECT_TRUE(recorded(request, fetched({7, 7})).contains(batch));
}

TEST_F(RedactionTest, HidesSnapshots) {
  FetchSnapshotResponse response;
  response.topics.emplace_back().partitions.emplace_back().unaligned_records =
      Records::of(secret_bytes());
  EXPECT_FALSE(
      recorded(asking(FetchSnapshotRequest{}), entry_for(answering(response))).contains(secret));
}

}  // namespace
}  // namespace kafka::evidence
