#include "broker/node/security/denials.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "broker/base/text.h"
#include "broker/core/security/standard_authorizer.h"
#include "broker/evidence/state.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"

namespace kafka {
namespace {

constexpr std::string_view authorizer_logger = "kafka.authorizer.logger";

// Replaces control characters, because the line contains a resource name that the client chose.
std::string one_log_line(std::string text) {
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' '; }, '?');
  return text;
}

}  // namespace

// Up to "based on rule", the log line is the same as Apache Kafka's, because people search for it.
void report_denial(Node& node, uint64_t connection, const Subject& subject, ApiKey api,
                   const Action& action, const AclTable::Acl* denying) {
  constexpr size_t name_bytes_max = 255;
  evidence::Denial denial{
      .principal = std::string(subject.principal),
      .host = std::string(subject.host),
      .api_key = static_cast<int16_t>(api),
      .operation = action.operation,
      .resource_type = action.resource_type,
      .resource_name = std::string(shortened(action.resource_name, name_bytes_max))};
  std::string rule = node.authorizer()->is_loaded()
                         ? "DefaultDeny"
                         : "NotReady (until the ACLs are loaded, only super.users pass)";
  if (denying != nullptr) {
    denial.acl = *denying;
    rule = fmt::format("MatchingAcl({})", to_string(*denying));
  }
  log_info(authorizer_logger, "{}",
           one_log_line(fmt::format(
               "Principal = {} is Denied operation = {} from host = {} on resource = {}:LITERAL:{} "
               "for request = {} with resourceRefCount = 1 based on rule {}",
               subject.principal, name(action.operation), subject.host,
               in_pascal_case(name(action.resource_type)), denial.resource_name, name(api), rule)));
  node.record_denial(connection, denial);
}

}  // namespace kafka
