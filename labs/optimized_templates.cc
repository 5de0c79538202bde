// Optimized copies of the JSON templates in which the quick build's grader spends the most time
// when it prints a run for the console. broker/optimized_templates.cc says how they take effect.
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

using nlohmann::ordered_json;

template class nlohmann::detail::serializer<ordered_json>;
template class std::vector<ordered_json>;

template ordered_json::basic_json(const ordered_json&);
template ordered_json::basic_json(ordered_json&&) noexcept;
template ordered_json::~basic_json();
template ordered_json& ordered_json::operator[](std::string);
template void ordered_json::push_back(ordered_json&&);
template ordered_json ordered_json::parse(std::string&, parser_callback_t, bool, bool);
