#include "labs/20_security/run_security.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "broker/base/text.h"
#include "broker/client/admin/topic_admin.h"
#include "broker/core/controller/scram.h"
#include "broker/core/security/acl.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "labs/20_security/intruder.h"
#include "labs/grader/model/access_view.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/os/certificates.h"
#include "labs/local/os/text_file.h"
#include "protocol/api/30_create_acls.h"
#include "protocol/api/51_alter_user_scram_credentials.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr const char* graders_user = "grader";
constexpr const char* intruders_user = "intruder";
constexpr std::string_view graders_listener = "GRADER";

constexpr std::string_view secured_properties = R"(listeners={listeners}
listener.security.protocol.map={protocols}
inter.broker.listener.name=GRADER
sasl.mechanism.inter.broker.protocol=PLAIN
ssl.keystore.type=PEM
ssl.keystore.location={folder}/keys/broker.pem
ssl.truststore.type=PEM
ssl.truststore.location={folder}/lab-data/ca.crt
sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512
listener.name.grader.sasl.enabled.mechanisms=PLAIN
listener.name.grader.plain.sasl.jaas.config={grader} user_grader="{password}";
listener.name.sasl_plaintext.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
listener.name.sasl_plaintext.plain.sasl.jaas.config={plain} required{users};
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:grader;User:{super_user}
)";
constexpr std::string_view plain_module = "org.apache.kafka.common.security.plain.PlainLoginModule";
constexpr std::string_view scram_module = "org.apache.kafka.common.security.scram.ScramLoginModule";

std::string jaas_login(std::string_view module, std::string_view user, std::string_view password) {
  return fmt::format(R"({} required username="{}" password="{}")", module, user, password);
}

std::vector<int> programs_at_impostors(const RunData& data) {
  std::vector<int> programs = data.security.foreign_ca;
  programs.insert(programs.end(), data.security.wrong_host.begin(), data.security.wrong_host.end());
  return programs;
}

Result<> write_key_store(const fs::path& file, const KeyAndCertificate& authority,
                         const std::vector<std::string>& hosts) {
  const KeyAndCertificate pair = TRY(issue_certificate(authority, {hosts.front(), hosts}));
  return write_private_file(file, pair.key + pair.certificate);
}

kafka::ToolResult<> allow_observer(kafka::AdminClient& client, const std::string& user) {
  using enum kafka::ResourceType;
  kafka::CreateAclsRequest request;
  for (const auto type : {Cluster, Group, TransactionalId}) {
    request.creations.push_back(
        {.resource_type = std::to_underlying(type),
         .resource_name =
             std::string(type == Cluster ? kafka::cluster_resource_name : kafka::acl_wildcard),
         .principal = "User:" + user,
         .host = std::string(kafka::acl_wildcard),
         .operation = std::to_underlying(kafka::AclOperation::Describe),
         .permission_type = std::to_underlying(kafka::AclPermission::Allow)});
  }
  const auto response = TRY(client.ask<kafka::CreateAclsResponse>(kafka::any_node, request));
  return first_refusal(response.results);
}

}  // namespace

std::unique_ptr<RunFixture> security_fixture(const FixtureRun& run) {
  return is_secured(run.data) ? std::make_unique<RunSecurity>(run) : nullptr;
}

Result<> RunSecurity::write_secrets() {
  TRY(write_certificates());
  for (const char* user : {graders_user, intruders_user}) {
    passwords_[user] = TRY(random_password());
  }
  for (const std::string& user : run_.data.security.users) {
    passwords_[user] = TRY(random_password());
    TRY(hand_out_password(user));
  }
  const std::string& super_user = run_.data.security.users.front();
  std::string text;
  for (const auto& [name, value] : login_of(super_user)) {
    text += fmt::format("{}={}\n", name, value);
  }
  return write_run_file(run_.folder / "lab-data" / (super_user + ".properties"), text);
}

Result<> RunSecurity::write_certificates() const {
  const fs::path keys = run_.folder / "keys";
  std::error_code error;  // If the folder cannot be created, the first write into it reports that.
  fs::create_directory(keys, error);
  const std::vector<std::string> this_host = {"localhost", "127.0.0.1"};
  const KeyAndCertificate own = TRY(make_certificate_authority("the lab's CA"));
  const KeyAndCertificate foreign = TRY(make_certificate_authority("another CA"));
  TRY(write_run_file(run_.folder / "lab-data/ca.crt", own.certificate));
  for (const int program : run_.data.security.foreign_ca) {
    TRY(write_key_store(keys / fmt::format("{}.pem", program), foreign, this_host));
  }
  for (const int program : run_.data.security.wrong_host) {
    TRY(write_key_store(keys / fmt::format("{}.pem", program), own, {"wiki.example"}));
  }
  return write_key_store(keys / "broker.pem", own, this_host);
}

// A program may read the file at any moment, so it is replaced in one step.
Result<> RunSecurity::hand_out_password(const std::string& user) const {
  return replace_file(run_.folder / "lab-data" / (user + ".password"), passwords_.at(user));
}

Result<std::string> RunSecurity::listen(uint16_t port, uint16_t controller_port) {
  TRY(write_secrets());
  ports_ = {{std::string(tls_listener), port}, {"CONTROLLER", controller_port}};
  const auto add_listener = [&](std::string_view name) {
    uint16_t other = free_port();
    while (other != 0 && std::ranges::count(ports_ | std::views::values, other) > 0) {
      other = free_port();
    }
    ports_.emplace(name, other);
  };
  add_listener(no_tls_listener);
  add_listener(graders_listener);
  std::string text;
  for (const int program : programs_at_impostors(run_.data)) {
    add_listener(impostor_listener(program));
    text +=
        fmt::format("listener.name.{}.ssl.keystore.location={}/keys/{}.pem\n",
                    kafka::lower_case(impostor_listener(program)), run_.folder.string(), program);
  }
  std::vector<std::string> listeners;
  std::vector<std::string> protocols;
  for (const std::string& name : ports_ | std::views::keys) {
    listeners.push_back(fmt::format("{}://{}", name, address_of(name)));
    protocols.push_back(name + (name == "CONTROLLER"      ? ":PLAINTEXT"
                                : name == no_tls_listener ? ":SASL_PLAINTEXT"
                                                          : ":SASL_SSL"));
    if (name != "CONTROLLER" && name != graders_listener) {
      text += fmt::format(
          "listener.name.{0}.scram-sha-256.sasl.jaas.config={1} required;\n"
          "listener.name.{0}.scram-sha-512.sasl.jaas.config={1} required;\n",
          kafka::lower_case(name), scram_module);
    }
  }
  std::string users;
  for (const std::string& user : run_.data.security.users) {
    users += fmt::format(R"( user_{}="{}")", user, passwords_.at(user));
  }
  const std::string& password = passwords_.at(graders_user);
  return text + fmt::format(secured_properties, fmt::arg("listeners", fmt::join(listeners, ",")),
                            fmt::arg("protocols", fmt::join(protocols, ",")),
                            fmt::arg("folder", run_.folder.string()),
                            fmt::arg("grader", jaas_login(plain_module, graders_user, password)),
                            fmt::arg("password", password), fmt::arg("plain", plain_module),
                            fmt::arg("users", users),
                            fmt::arg("super_user", run_.data.security.users.front()));
}

std::string RunSecurity::address_of(std::string_view listener) const {
  return fmt::format("127.0.0.1:{}", ports_.at(std::string(listener)));
}

Result<> RunSecurity::start(CrewPlan& /*crew*/, RunData& data) {
  for (Environment& act : data.acts) {
    act["BOOTSTRAP_NO_TLS"] = address_of(no_tls_listener);
  }
  for (const int program : programs_at_impostors(data)) {
    data.acts.at(static_cast<size_t>(program - 1))["BOOTSTRAP"] =
        address_of(impostor_listener(program));
  }
  return {};
}

kafka::ClientProperties RunSecurity::login_of(const std::string& user) const {
  // The grader uses PLAIN, because no SCRAM user exists before it creates one.
  const bool is_plain = user == graders_user;
  return {{"security.protocol", "SASL_SSL"},
          {"ssl.truststore.type", "PEM"},
          {"ssl.truststore.location", (run_.folder / "lab-data/ca.crt").string()},
          {"sasl.mechanism", is_plain ? "PLAIN" : "SCRAM-SHA-256"},
          {"sasl.jaas.config",
           jaas_login(is_plain ? plain_module : scram_module, user, passwords_.at(user)) + ";"}};
}

kafka::ToolResult<kafka::AdminClient> RunSecurity::client_of(const std::string& user) const {
  auto client = TRY(grader_client(
      address_of(user == graders_user ? graders_listener : tls_listener), "", login_of(user)));
  client.limit_api_time(own_step_max.count());
  return client;
}

// Stores the user's password for both SCRAM mechanisms. That takes two requests, because one
// request may name a user only once.
kafka::ToolResult<> RunSecurity::store_password(kafka::AdminClient& grader,
                                                const std::string& user) const {
  const auto random = random_password();
  if (!random) {
    return kafka::tool_failure(kafka::kafka_exception, random.error().message);
  }
  const kafka::Bytes salt(random->begin(), random->end());
  for (const char* mechanism : {"SCRAM-SHA-512", "SCRAM-SHA-256"}) {
    const int8_t type = kafka::scram_type_of(mechanism);
    constexpr int32_t iterations = kafka::scram_iterations_min;
    kafka::AlterUserScramCredentialsRequest request;
    request.upsertions = {{user, type, iterations, salt,
                           kafka::salted_password(type, passwords_.at(user), salt, iterations)}};
    const auto response =
        TRY(grader.ask<kafka::AlterUserScramCredentialsResponse>(kafka::any_node, request));
    TRY(first_refusal(response.results));
  }
  return {};
}

// Waits until the user can log in, because the controller may respond before the broker has applied
// a change. The broker applies changes in order, so it then has all earlier ones, too.
kafka::ToolResult<> RunSecurity::await_login(const std::string& user) const {
  kafka::Patience patience(own_step_max.count());
  while (true) {
    auto client = TRY(client_of(user));
    const auto nodes = client.nodes();
    if (nodes) {
      return {};
    }
    if (!patience.wait()) {
      return std::unexpected(nodes.error());
    }
  }
}

kafka::ToolResult<> RunSecurity::set_up_broker() const {
  auto grader = TRY(client_of(graders_user));
  for (const TopicPlan& topic : run_.data.topics) {
    TRY(kafka::create_topic(
        grader, {.name = topic.name, .num_partitions = topic.partitions, .replication_factor = 1}));
  }
  for (const std::string& user : run_.data.security.observers) {
    TRY(allow_observer(grader, user));
  }
  for (const std::string& user : run_.data.security.users) {
    TRY(store_password(grader, user));
  }
  TRY(store_password(grader, intruders_user));
  return await_login(intruders_user);
}

Result<bool> RunSecurity::create_topics() {
  TRY(with_reason(set_up_broker(), "the grader could not prepare the run's topics and users"));
  return true;
}

// The file changes first: a program whose login fails finds the new password there.
Result<> RunSecurity::change_password(const std::string& user) {
  passwords_.at(user) = TRY(random_password());
  TRY(hand_out_password(user));
  const auto store = [&]() -> kafka::ToolResult<> {
    auto grader = TRY(client_of(graders_user));
    TRY(store_password(grader, user));
    return await_login(user);
  };
  TRY(with_reason(store(), "the grader could not change a password"));
  return add_deed(run_.folder, action::ChangePassword{user});
}

Result<bool> RunSecurity::carry_out(const Action& due) {
  if (const auto* change = std::get_if<action::ChangePassword>(&due)) {
    TRY(change_password(change->user));
  } else if (const auto* intrusion = std::get_if<action::Intrude>(&due)) {
    const auto attempt = [&]() -> kafka::ToolResult<> {
      auto client = TRY(client_of(intruders_user));
      return intrude(client, run_.data.topics, intrusion->group);
    };
    TRY(with_reason(attempt(), "the grader could not act as the intruder"));
  }
  return is_one_of<action::ChangePassword, action::Intrude>(due);
}

}  // namespace kraftlab
