#include "labs/grader/model/program_names.h"

#include <cctype>

namespace kraftlab {

bool is_client_of(const Environment& act, std::string_view client_id) {
  const auto name = act.find("CLIENT_ID");
  if (name == act.end() || !client_id.starts_with(name->second)) {
    return false;
  }
  const std::string_view suffix = client_id.substr(name->second.size());
  return suffix.empty() || std::isalnum(static_cast<unsigned char>(suffix.front())) == 0;
}

std::string program_name(const RunData& run, const Fact& request) {
  for (int program = 1; const Environment& act : run.acts) {
    const bool is_sender =
        request.program > 0 ? request.program == program : is_client_of(act, request.client_id);
    if (is_sender && act.contains("CLIENT_ID")) {
      return act.at("CLIENT_ID");
    }
    ++program;
  }
  return request.client_id;
}

}  // namespace kraftlab
