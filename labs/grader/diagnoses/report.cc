#include "labs/grader/diagnoses/report.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "labs/grader/diagnoses/reader.h"
#include "labs/grader/diagnoses/summaries.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/local_time.h"
#include "labs/local/os/text_columns.h"

namespace kraftlab::diagnoses {
namespace {

using nlohmann::json;

constexpr size_t reported_max = 100;  // The most entries in each list of the report.
constexpr int64_t separate_max = 6;   // This many client summaries fit on a screen.

json proof_json(const Traffic& traffic, const std::vector<Fact>& proof) {
  json requests = json::array();
  std::set<uint64_t> listed = {0};
  for (const Fact& fact : proof) {
    if (listed.insert(fact.frame).second) {
      requests.push_back({{"api", kafka::name(traffic.api(fact))}, {"time_us", fact.arrived_us}});
      if (fact.frame <= traffic.recording.frames.size()) {
        requests.back()["frame"] = traffic.recording.frames[fact.frame - 1];
      }
    }
  }
  return requests;
}

json diagnosis_json(const Traffic& traffic, const Diagnosis& one, const std::string& command) {
  json object = {{"code", one.code},
                 {"level", one.is_problem ? "problem" : "info"},
                 {"title", one.title},
                 {"text", one.title + " " + one.text},
                 {"note", fmt::format("notes/{}", one.note)},
                 {"requests", proof_json(traffic, one.proof)}};
  const Fact& last = one.proof.back();
  const std::string error(last.error > 0 ? kafka::name(static_cast<kafka::ErrorCode>(last.error))
                                         : "");
  for (const auto& [name, value] : Settings{{"client", last.client_id},
                                            {"topic", one.topic},
                                            {"group", one.group},
                                            {"error", error},
                                            {"command", command}}) {
    if (!value.empty()) {
      object[name] = value;
    }
  }
  return object;
}

// The clients and groups that have no summary.
struct Omitted {
  std::vector<std::string> clients;
  // The tools among `clients`. Brokers and controllers are not named.
  std::vector<std::string> tools;
  // The other `clients`, which did not fit into `reported_max`.
  std::vector<std::string> unlisted;
  std::vector<std::string> groups;
  int64_t records = 0;  // The number of records that `clients` sent.
};

std::string distinct_names(const std::vector<std::string>& names) {
  const std::set<std::string> distinct(names.begin(), names.end());
  return list_of({distinct.begin(), distinct.end()});
}

// Clients share a summary only if each of its sentences and counts is true of all of them.
std::string likeness_of(const Summary& summary) {
  json facts = summary.facts;
  for (const char* own : {"title", "client", "requests"}) {
    facts.erase(own);
  }
  return summary.text + json_line(facts);
}

json clients_json(const Traffic& traffic, const std::vector<Activity>& all,
                  const std::map<Place, int64_t>& ends, Omitted& omitted) {
  const bool is_few = std::ranges::count(all, false, &Activity::is_tool) <= separate_max;
  // Each summary, with the ids of the clients that share it.
  std::vector<std::pair<Summary, std::vector<std::string>>> listed;
  std::map<std::string, size_t> positions;
  for (const Activity& one : all) {
    Summary summary = one.is_tool ? Summary() : client_summary(traffic, one, ends);
    const size_t position =
        one.is_tool ? reported_max
        : is_few    ? listed.size()
                    : positions.try_emplace(likeness_of(summary), listed.size()).first->second;
    if (position >= reported_max) {
      omitted.clients.push_back(one.run.id);
      if (!one.run.is_node) {
        (one.is_tool ? omitted.tools : omitted.unlisted).push_back(one.run.id);
      }
      for (const Sent& sent : std::views::values(one.sent)) {
        omitted.records += sent.records.low;
      }
    } else if (position == listed.size()) {
      listed.push_back({std::move(summary), {one.run.id}});
    } else {
      listed[position].second.push_back(one.run.id);
    }
  }
  json list = json::array();
  for (auto& [summary, ids] : listed) {
    summary.facts.update({{"count", ids.size()}, {"clients", ids}});
    if (ids.size() > 1) {
      summary.facts["title"] = sentence("{}, and {} more like it", summary.facts.value("title", ""),
                                        exactly(std::ssize(ids) - 1));
      summary.add("The same is true of the other clients: {}.",
                  distinct_names({ids.begin() + 1, ids.end()}));
    }
    list.emplace_back(std::move(summary.facts))["text"] = summary.text;
  }
  return list;
}

json groups_json(const Traffic& traffic, const std::vector<Activity>& all,
                 const std::map<Place, int64_t>& ends, Omitted& omitted) {
  std::vector<std::string> names;
  std::map<std::string, std::set<std::string>> topics;  // by group
  const auto topics_of = [&](const std::string& group) -> std::set<std::string>& {
    if (!group.empty() && !topics.contains(group)) {
      names.push_back(group);
    }
    return topics[group];
  };
  for (const Activity& one : all) {
    std::set<std::string>& used = topics_of(one.is_tool && one.members.empty() ? "" : one.group);
    std::ranges::copy(std::views::keys(std::views::keys(one.fetched)),
                      std::inserter(used, used.end()));
    for (const Member* member : one.members) {
      used.insert(member->topics.begin(), member->topics.end());
    }
  }
  for (const Commit& commit : traffic.model.commits) {
    topics_of(commit.group).insert(commit.topic);
  }
  json list = json::array();
  for (const std::string& group : names) {
    if (list.size() < reported_max && !is_console_group(group)) {
      Summary summary = group_summary(traffic, group, topics[group], ends);
      list.emplace_back(std::move(summary.facts))["text"] = summary.text;
    } else {
      omitted.groups.push_back(group);
    }
  }
  return list;
}

std::string omission_text(const std::vector<std::string>& names, const std::string& noun) {
  return names.empty() ? ""
                       : sentence(" The summaries leave out {}: {}.",
                                  amount(exactly(std::ssize(names)), noun), distinct_names(names));
}

std::string summary_of(const Traffic& traffic) {
  const Recording& recording = traffic.recording;
  if (traffic.model.requests.empty() && recording.is_whole) {
    return "Examined the recording, which has no request of a client. If one is running, check its "
           "bootstrap address.";
  }
  return fmt::format(
      "Examined {}, from {:%F %T} to {:%F %T}.{}{}{}",
      amount(exactly(std::ssize(traffic.model.requests)), "request"),
      local_time(recording.from_us / second_us), local_time(recording.to_us / second_us),
      recording.is_whole ? "" : " Older requests were not examined, except for a sample.",
      recording.deleted_parts == 0
          ? ""
          : fmt::format(" The broker deleted about {} % of the recording before it was examined.",
                        std::max<uint64_t>(1, 100 * recording.deleted_parts / recording.parts)),
      traffic.model.full ? " The recording was full then, and lacks later requests." : "");
}

}  // namespace

json report_on(const Traffic& traffic, const std::string& bootstrap,
               const std::string& command_config, const std::string& remark) {
  json report = {{"version", 1}, {"diagnoses", json::array()}, {"past", json::array()}};
  size_t unlisted = 0;
  for (const Diagnosis& one : diagnose(traffic)) {
    json& list = report[one.is_past ? "past" : "diagnoses"];
    if (list.size() < reported_max) {
      list.push_back(diagnosis_json(traffic, one, one.command.line(bootstrap, command_config)));
    } else if (!one.is_past) {
      ++unlisted;
    }
  }
  const std::vector<Activity> activities = activities_in(traffic);
  const std::map<Place, int64_t> ends = partition_ends(traffic);
  Omitted omitted;
  report["clients"] = clients_json(traffic, activities, ends, omitted);
  report["groups"] = groups_json(traffic, activities, ends, omitted);
  report["omitted"] = {{"clients", omitted.clients},
                       {"groups", omitted.groups},
                       {"records", omitted.records},
                       {"diagnoses", unlisted}};
  report["quorum"] = json::array();
  for (const auto& [node, states] : traffic.quorums) {
    if (const auto& [leader, epoch] = states.rbegin()->second;
        traffic.cluster.nodes.contains(node)) {
      report["quorum"].push_back(
          {{"node", node}, {"leader", or_null(leader >= 0, leader)}, {"epoch", epoch}});
    }
  }
  report["examined"] = {{"requests", traffic.model.requests.size()},
                        {"from_us", traffic.recording.from_us},
                        {"to_us", traffic.recording.to_us},
                        {"whole", traffic.is_whole()}};
  report["summary"] =
      summary_of(traffic) + remark +
      (unlisted > 0 ? fmt::format(" The list leaves out {} more.", unlisted) : "") +
      (omitted.tools.empty() ? ""
                             : sentence(" Tools and health checks have no summary: {}.",
                                        distinct_names(omitted.tools))) +
      omission_text(omitted.unlisted, "client") + omission_text(omitted.groups, "group");
  return report;
}

std::string report_text(const json& report, size_t columns, bool is_brief) {
  constexpr size_t indent = 2;
  std::string out;
  const auto add = [&](const std::string& text) {
    out += std::string(indent, ' ') + folded(text, columns, indent) + "\n";
  };
  for (const json& one : report["diagnoses"]) {
    out += fmt::format("{}: {}\n", one.value("level", ""), one.value("code", ""));
    add(one.value("text", ""));
    if (!is_brief && one.contains("command")) {
      out += fmt::format("    {}\n", one.value("command", ""));
    }
    std::string requests;
    for (const json& request : one["requests"]) {
      requests += (requests.empty() ? "Requests: " : ", ") + request.value("api", "");
      requests += request.contains("frame")
                      ? fmt::format(" (frame {})", request["frame"].get<uint64_t>())
                      : " at " + clock_time(request["time_us"].get<int64_t>());
    }
    if (!is_brief && !requests.empty()) {
      add(requests);
    }
    out += fmt::format("  Read on: {}\n\n", adapted_text(one.value("note", "")));
  }
  if (is_brief) {
    return out;
  }
  const char* where = report["examined"]["whole"] == true ? "" : " in the part that was examined";
  std::string lead = out.empty() ? fmt::format("Found no known problem{}. ", where) : "";
  for (const json& one : report["past"]) {
    if (one["level"] == "problem") {
      lead += fmt::format("Earlier, there was a problem: {} ", one.value("title", ""));
      break;
    }
  }
  out += folded(lead + report.value("summary", ""), columns, 0) + "\n";
  for (const auto& [kind, shown_max] :
       {std::pair<std::string, int64_t>("client", separate_max), {"group", 3}}) {
    std::vector<std::string> rest;
    for (int64_t shown = 0; const json& one : report[kind + "s"]) {
      if (shown++ < shown_max) {
        out += "\n" + folded(one.value("title", ""), columns, 0) + "\n";
        add(one.value("text", ""));
      } else {
        std::ranges::copy(one.value("clients", std::vector{one.value("group", "")}),
                          std::back_inserter(rest));
      }
    }
    if (!rest.empty()) {
      out += "\n" +
             folded(fmt::format("The console and --json also have summaries of {}.",
                                distinct_names(rest)),
                    columns, 0) +
             "\n";
    }
  }
  return out;
}

}  // namespace kraftlab::diagnoses
