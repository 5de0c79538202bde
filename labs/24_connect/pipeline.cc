#include "labs/24_connect/pipeline.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <span>

#include "labs/grader/model/json_text.h"
#include "labs/grader/verdict/check.h"
#include "labs/local/os/words.h"

namespace kraftlab::pipeline {
namespace {

constexpr std::array part_lists = {"payments", ".more", ".last"};
constexpr const char* payment_format = R"({"id":"{}","amount":{},"card":"{}"})";

// Whether a line of the export has this payment. The sink writes "amount=12", or with a
// StringConverter the JSON itself.
bool shows(const std::string& line, const Payment& payment) {
  const std::array forms = {"amount=" + payment.amount, "amount\":" + payment.amount};
  return line.contains(payment.id) && std::ranges::any_of(forms, [&](const std::string& form) {
           return line.contains(form + ",") || line.contains(form + "}");
         });
}

bool is_exported(const Model& model, int parts) {
  return std::ranges::all_of(payments_of(model, parts), [](const Payment& payment) {
    return payment.id.empty() || !payment.exported.empty();
  });
}

// Extracts the cause from a Java stack trace. It prefers Connect's own exception, which says more
// than the exceptions around it and within it.
std::string cause_in(const std::string& trace) {
  constexpr size_t length_max = 200;
  std::string cause = trace.substr(0, trace.find('\n'));
  for (const std::string& line : split_at('\n', trace)) {
    if (line.starts_with("Caused by: org.apache.kafka.connect.")) {
      cause = line.substr(line.find(':') + 2);
    }
  }
  const size_t name = cause.rfind('.', cause.find(':'));
  return told(cause.substr(cause.starts_with("org.") ? name + 1 : 0, length_max));
}

}  // namespace

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "24", .seed = seed};
  for (const char* list : part_lists) {
    for (uint64_t i = make.number(4, 7); i > 0; --i) {
      const std::string id = make.word(8);
      const uint64_t amount = make.number(1, 900);
      data.lists[list].push_back(
          fmt::format(R"({{"id":"{}","amount":{},"card":"{}"}})", id, amount,
                      make.number(4'000'000'000'000'000, 4'999'999'999'999'999)));
    }
  }
  std::string& torn = data.lists[".more"][make.number(1, 2)];
  torn.resize(torn.find("\"card\""));
  data.topics = {{.name = "payments"}, {.name = "dead-letters"}};
  data.together = true;
  data.services = {1};
  data.watched_files = {"export.txt"};
  data.ports = {"REST_PORT"};
  return data;
}

std::vector<Payment> payments_of(const Model& model, int parts) {
  const auto lines = actions_of<action::FileLine>(model);
  std::vector<Payment> payments;
  for (const char* list : std::span(part_lists).first(static_cast<size_t>(parts))) {
    for (const std::string& line : model.run.list(list)) {
      Payment& payment = payments.emplace_back(line);
      if (const auto fields = arguments_in(payment_format, line)) {
        payment.id = fields->at(0);
        payment.amount = fields->at(1);
        payment.card = fields->at(2);
      }
      for (const action::FileLine& exported : lines) {
        if (!payment.id.empty() && shows(exported.text, payment)) {
          payment.exported.push_back(exported.text);
        }
      }
    }
  }
  return payments;
}

const Record* stored_position(const Model& model, int parts) {
  size_t bytes = 0;
  for (const Payment& payment : payments_of(model, parts)) {
    bytes += payment.line.size() + 1;
  }
  const std::string position = fmt::format(R"("position":{}}})", bytes);
  const auto found = std::ranges::find_if(model.records, [&](const Record& record) {
    return record.is_committed() && record.value.value_or("").contains(position);
  });
  return found != model.records.end() ? &*found : nullptr;
}

int parts_due(const Model& model) {
  if (!is_exported(model, 1)) {
    return 1;
  }
  const int64_t count = std::ssize(payments_of(model, 2));
  const bool is_committed = std::ranges::any_of(model.commits, [&](const Commit& commit) {
    return commit.topic == "payments" && commit.effective != 0 && commit.offset >= count;
  });
  return is_exported(model, 2) && is_committed && stored_position(model, 2) != nullptr ? 3 : 2;
}

std::vector<Action> cue(const Model& model) {
  const int parts = parts_due(model);
  std::vector<Action> due;
  if (parts >= 2) {
    due.emplace_back(action::AppendList{.list = ".more", .file = "payments.txt"});
  }
  if (parts == 3) {
    due.emplace_back(action::CrashProgram{.program = 1, .why = "its machine is lost"});
    due.emplace_back(action::AppendList{.list = ".last", .file = "payments.txt"});
  }
  return due;
}

std::optional<Trouble> failed_task(const Model& model) {
  for (const Record& record : model.records) {
    if (!record.key.value_or("").starts_with("status-")) {
      continue;
    }
    const nlohmann::json status = parse_json(record.value.value_or(""));
    if (status.is_object() && status.contains("trace") && status.at("trace").is_string()) {
      return Trouble{.record = record, .cause = cause_in(status.at("trace").get<std::string>())};
    }
  }
  return std::nullopt;
}

std::optional<Trouble> dead_letter_of(const Model& model, const std::string& line) {
  for (Record& record : model.output("dead-letters")) {
    if (record.value == line) {
      const std::string cause = cause_in(record.headers["__connect.errors.exception.message"]);
      return Trouble{.record = record, .cause = cause};
    }
  }
  return std::nullopt;
}

}  // namespace kraftlab::pipeline
