#include "labs/grader/run/composed_run.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <memory>
#include <optional>
#include <vector>

#include "broker/config/properties.h"
#include "labs/grader/compose/compose_file.h"
#include "labs/grader/compose/container.h"
#include "labs/grader/run/crew.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/verdict/rule.h"
#include "labs/local/os/learner_file.h"
#include "labs/local/os/places.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/user_settings.h"
#include "labs/local/services/broker_process.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;
using kafka::ErrorCode;

// The service of the learner's compose file. What is odd about a valid one is written into the
// evidence.
Result<ComposeService> read_service(const fs::path& solution, const std::string& name,
                                    const fs::path& folder) {
  Variables inherited = kafka::variables_of(environ);
  std::erase_if(inherited, [](const auto& variable) { return points_elsewhere(variable.first); });
  const std::string env_file = TRY(learner_text(solution / ".env"));
  const auto compose_file = TRY(kafka::read_user_file(solution / "compose.yml"));
  if (!compose_file) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig, "your folder has no file named compose.yml");
  }
  const Variables variables = TRY(with_env_file(env_file, inherited));
  const auto service = TRY(read_compose(compose_file->text, name, variables));
  for (const std::string& remark : service.remarks) {
    TRY(add_deed(folder, action::ComposeRemark{remark}));
  }
  return service;
}

// Records the bootstrap.servers of PLACE.properties as a setting with the file's name. The file
// belongs to the program, which may do without it, and which reports its own trouble with it.
Result<> record_bootstrap(const fs::path& file, const fs::path& folder) {
  const auto properties = learner_text(file).and_then(kafka::parse_properties);
  const std::string servers =
      properties ? kafka::to_config_map(*properties)["bootstrap.servers"] : "";
  if (!servers.empty()) {
    TRY(add_deed(folder, action::Setting{file.filename().string(), servers}));
  }
  return {};
}

Result<RunBroker> start_theirs(const KafkaEngine& engine, const fs::path& folder,
                               const ContainerNet& net) {
  auto kafka = TRY(start_apache_kafka(engine, folder));
  RunBroker composed{std::move(kafka), {}, ""};
  for (const ContainerNet::Relay& relay : net.relays()) {
    const size_t number = composed.recorders.size() + 1;
    auto proxy = start_proxy(engine, {.broker = relay.behind,
                                      .evidence = folder / fmt::format("evidence-{}-1", number),
                                      .log = folder / fmt::format("proxy-{}.log", number),
                                      .listener = relay.listener,
                                      .listens = relay.dialled,
                                      .addresses_stay = true});
    if (!proxy) {
      return kafka::fail(ErrorCode::UnknownServerError, proxy.error().message);
    }
    composed.recorders.push_back(std::move(proxy->process));
  }
  return composed;
}

// The broker as the learner's compose file has it. An Error is the learner's (the broker does not
// take what the file says), but for UnknownServerError, which is ours.
Result<RunBroker> start_composed(const RunPlan& plan, const fs::path& folder,
                                 const ContainerNet& net) {
  std::string properties = net.properties(folder / "data");
  if (!plan.kafka) {
    properties += fmt::format("kraftlab.evidence.path={}\n", (folder / "evidence").string());
  }
  auto written = write_run_file(folder / "server.properties", properties);
  if (written) {
    written = format_storage(plan.dist, folder / "server.properties");
  }
  if (!written && written.error().code == ErrorCode::InvalidConfig) {  // the state folder's path
    return kafka::fail(ErrorCode::UnknownServerError, written.error().message);
  }
  TRY(written);
  return plan.kafka ? start_theirs(*plan.kafka, folder, net) : start_own_broker(plan.dist, folder);
}

// LD_PRELOAD splits at spaces and colons, and has no escape. So the programs load the library
// through a descriptor that the grader keeps open.
struct NamesLibrary {
  std::unique_ptr<FILE, int (*)(FILE*)> file;

  std::string path() const { return fmt::format("/proc/{}/fd/{}", getpid(), fileno(file.get())); }
};

// Without the library, localhost would be the user's own machine.
Result<NamesLibrary> open_names_library() {
  const fs::path path = program_beside("libkraftlab-names.so");
  NamesLibrary library{{std::fopen(path.c_str(), "re"), &fclose}};
  if (library.file == nullptr) {
    return kafka::fail(ErrorCode::UnknownServerError, "cannot read " + path.string());
  }
  return library;
}

}  // namespace

Result<RunEnd> run_composed(const RunPlan& plan, RunData data, const fs::path& folder) {
  const fs::path seen = folder / "evidence-255-1";  // what the programs look up and dial
  TRY(write_private_file(seen, kafka::evidence::magic));
  const NamesLibrary library = TRY(open_names_library());
  auto service = read_service(plan.solution, data.compose, folder);
  if (!service) {
    TRY(add_deed(folder, action::ComposeRefused{service.error().message}));
    return RunEnd{};
  }
  const ContainerNet net(std::move(*service), free_port(), seen, plan.kafka.has_value());
  auto broker = start_composed(plan, folder, net);
  if (!broker && broker.error().code == ErrorCode::UnknownServerError) {
    return std::unexpected(broker.error());
  }
  if (!broker) {
    TRY(add_deed(folder, action::BrokerRefused{net.as_written(broker.error().message)}));
    return RunEnd{};
  }
  for (const Action& deed : net.deeds()) {
    TRY(add_deed(folder, deed));
  }
  for (Environment& act : data.acts) {
    TRY(record_bootstrap(plan.solution / (act.at("PLACE") + ".properties"), folder));
    act.merge(net.environment(act.at("PLACE")));
    act["LD_PRELOAD"] = library.path();
  }
  CrewPlan crew{.program = program_plan(plan, folder, ""), .idle_limit_s = find_lab(data.lab)->idle_limit_s};
  crew.program.environment.erase("BOOTSTRAP");
  auto end = run_crew(crew, data);
  TRY(broker->check());
  TRY(broker->stop_recorders());
  return end;
}

}  // namespace kraftlab
