// ToolCommand builds every command that a diagnosis or a story offers for pasting into a shell.
#pragma once

#include <string>
#include <string_view>

namespace kraftlab::diagnoses {

class ToolCommand {
 public:
  enum class Login { IfKnown, Required };

  ToolCommand() = default;
  ToolCommand(std::string_view tool, Login login) : tool_(tool), login_(login) {}

  ToolCommand& flag(std::string_view name);
  ToolCommand& option(std::string_view name, std::string_view value);

  // Without a bootstrap address, the line has the placeholders HOST:PORT and admin.properties. The
  // line is empty if the tool or a terminal would change one of the values.
  std::string line(std::string_view bootstrap = {}, std::string_view command_config = {}) const;

 private:
  std::string tool_;
  Login login_ = Login::IfKnown;
  std::string options_;
  bool is_exact_ = true;
};

}  // namespace kraftlab::diagnoses
