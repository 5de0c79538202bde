// FiredFault: a fault that is recorded in the evidence, parsed once (fault_syntax.cc). Its text is
// that of the plan (faults.h). A crash adds its moment and its step, and a rejection its step:
//
//   crash writing mails: before Produce mails
//   reject writing mails: Produce mails
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace kafka {

struct Fault;
enum class FaultAction : uint8_t;

// Dropped means that the broker ignored a request because its program had already crashed.
enum class CrashMoment : uint8_t { None, Before, After, Dropped };

class FiredFault {
 public:
  FiredFault() = default;  // The empty value means that no fault fired.
  // Parses a recorded text, and always keeps it. If this release does not know the fault, the
  // action is Unknown.
  explicit FiredFault(std::string recorded);
  FiredFault(const Fault& plan, CrashMoment moment, std::string step);

  bool empty() const { return text_.empty(); }
  bool is(FaultAction action) const;
  const Fault& plan() const;
  CrashMoment moment() const { return moment_; }
  // Returns the program's step, such as "Produce mails" or "delivery of orders".
  const std::string& step() const { return step_; }
  bool is_crash() const { return moment_ == CrashMoment::Before || moment_ == CrashMoment::After; }
  bool is_at_delivery() const;

  // The text is for display and for recording. Decisions must use the parsed members above.
  const std::string& text() const { return text_; }
  bool operator==(std::string_view other) const { return text_ == other; }

 private:
  std::string text_;
  // A pointer keeps FiredFault small, because every exchange has one.
  std::shared_ptr<const Fault> plan_;
  CrashMoment moment_ = CrashMoment::None;
  std::string step_;
};

}  // namespace kafka
