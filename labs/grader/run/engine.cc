#include "labs/grader/run/engine.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/places.h"
#include "labs/local/os/user_settings.h"
#include "labs/local/services/broker_process.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;
using std::chrono::seconds;
using std::chrono::steady_clock;

constexpr seconds kafka_start_max{90};  // a virtual machine on a busy machine
constexpr std::string_view listens_text = "kraftlab-proxy listens on ";

std::string java() {
  const std::string home = from_environment("JAVA_HOME");
  if (!home.empty() && access((home + "/bin/java").c_str(), X_OK) == 0) {
    return home + "/bin/java";
  }
  for (const char* program : {"/usr/local/bin/java", "/usr/bin/java"}) {
    if (access(program, X_OK) == 0) {
      return program;
    }
  }
  return {};
}

// Java's own variables may load an agent, or name a login for another cluster.
bool configures_kafka(std::string_view variable) {
  return points_elsewhere(variable) || (variable.contains("JAVA") && variable.ends_with("_OPTIONS"));
}

}  // namespace

Result<KafkaEngine> find_kafka(const fs::path& state) {
  KafkaEngine engine{.libs = from_environment("KRAFTLAB_KAFKA_LIBS"),
                     .proxy = fs::read_symlink("/proc/self/exe").parent_path() / "kraftlab-proxy",
                     .scratch = from_environment("KRAFTLAB_KAFKA_SCRATCH")};
  if (engine.libs.empty()) {
    engine.libs = state / "peers/kafka-4.4.0";
  }
  if (access(engine.proxy.c_str(), X_OK) != 0) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig,
                       adapted("{} is not built: ./lab build", engine.proxy.string()));
  }
  if (!engine.scratch.empty()) {
    return engine;
  }
  if (!fs::is_directory(engine.libs)) {
    return kafka::fail(
        kafka::ErrorCode::InvalidConfig,
        adapted("Apache Kafka's jars are not in {}: ./lab test --all fetches them; or set "
                "KRAFTLAB_KAFKA_LIBS to the `libs` folder of a Kafka installation",
                engine.libs.string()));
  }
  if (java().empty()) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig,
                       "Apache Kafka needs Java: apt-get install default-jre-headless");
  }
  return engine;
}

Result<Process> start_apache_kafka(const KafkaEngine& engine, const fs::path& folder) {
  const fs::path log = folder / "broker.log";
  // Java reads properties as ISO 8859-1, so log.dirs is relative. It decodes paths by the locale.
  auto process = Process::start(
      {.arguments = {java(), "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                     "-Dorg.slf4j.simpleLogger.logFile=System.out", "-cp",
                     (engine.libs / "*").string(), "kafka.Kafka",
                     (folder / "server.properties").string(), "--override", "log.dirs=data"},
       .environment = {{"LC_ALL", "C.UTF-8"}},
       .folder = folder,
       .output = log,
       .drops = configures_kafka});
  if (process && !wait_for_text(log, "Kafka Server started", *process,
                                steady_clock::now() + kafka_start_max)) {
    return kafka::fail(kafka::ErrorCode::BrokerNotAvailable,
                       "Apache Kafka did not start: " + last_lines(log));
  }
  return process;
}

Result<StartedProxy> start_proxy(const KafkaEngine& engine, const ProxyPlan& plan) {
  const size_t behind = plan.broker.rfind(':');
  const size_t own = plan.listens.rfind(':');
  Command command{
      .arguments = {engine.proxy.string(), "--broker-host", plan.broker.substr(0, behind),
                    "--broker-port", plan.broker.substr(behind + 1), "--evidence",
                    plan.evidence.string(), "--listener", plan.listener, "--host",
                    plan.listens.substr(0, own), "--port", plan.listens.substr(own + 1)},
      .output = plan.log};
  if (plan.addresses_stay) {
    command.arguments.push_back("--addresses-stay");
  }
  if (!plan.faults.empty()) {
    command.arguments.push_back("--faults");
    command.arguments.push_back(fmt::format("{}", fmt::join(plan.faults, "; ")));
  }
  // The error probe adds faults to a graded run that has planned none.
  if (const auto more = plan.evidence.parent_path() / "faults"; std::filesystem::exists(more)) {
    command.arguments.push_back("--faults-path=" + more.string());
  }
  auto process = TRY(Process::start(command));
  const bool ready =
      wait_for_text(command.output, listens_text, process, steady_clock::now() + own_step_max);
  const std::string said = last_lines(command.output);
  if (!ready) {
    return kafka::fail(kafka::ErrorCode::BrokerNotAvailable, "the proxy did not start: " + said);
  }
  const size_t from = said.find(listens_text) + listens_text.size();
  return StartedProxy{std::move(process), said.substr(from, said.find('\n', from) - from)};
}

Result<RunBroker> start_own_broker(const fs::path& dist, const fs::path& folder) {
  RunBroker broker;
  auto process = TRY(launch_broker(dist, folder / "server.properties", folder / "broker.log"));
  TRY(await_broker(process, folder / "broker.log"));
  broker.recorders.push_back(std::move(process));
  return broker;
}

Result<RunBroker> start_kafka(const KafkaPlan& plan, const RunData& data) {
  std::optional<Process> server;
  if (plan.engine.scratch.empty()) {
    auto started = TRY(start_apache_kafka(plan.engine, plan.folder));
    server.emplace(std::move(started));
  } else {
    TRY(empty_cluster(plan.engine.scratch));
  }
  auto proxy = TRY(start_proxy(
      plan.engine, {.broker = server ? fmt::format("127.0.0.1:{}", plan.port) : plan.engine.scratch,
                    .evidence = plan.folder / "evidence",
                    .log = plan.folder / "proxy.log",
                    .faults = data.faults}));
  RunBroker broker{std::move(server), {}, std::move(proxy.address)};
  broker.recorders.push_back(std::move(proxy.process));
  return broker;
}

Result<> RunBroker::check() {
  if (apache_kafka) {
    TRY(check_broker(*apache_kafka));
  }
  for (Process& recorder : recorders) {
    TRY(check_broker(recorder));
  }
  return {};
}

Result<> RunBroker::stop_recorders() {
  for (Process& recorder : recorders) {
    TRY(stop_broker(recorder));
  }
  return {};
}

}  // namespace kraftlab
