#include "broker/core/security/bearer_token.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "broker/base/text.h"

namespace kafka {
namespace {
namespace web_token {

using Json = nlohmann::json;
template <class Value = void>
using Checked = std::expected<Value, BearerRefusal>;

constexpr double ms_per_second = 1000;

std::unexpected<BearerRefusal> refused(std::string cause) {
  return std::unexpected(BearerRefusal{std::move(cause)});
}

// Parses a token's header or claims. Never copy the result: copying is recursive, and the sender
// chooses the depth.
Json parse_part(std::string_view part) {
  return Json::parse(from_base64url(part).value_or(""), nullptr, false);
}

// Returns a string member of the object, or null if it is missing or not a string.
const std::string* text_member(const Json& object, const std::string& name) {
  const auto found = object.find(name);
  return found != object.end() ? found->get_ptr<const std::string*>() : nullptr;
}

// Returns the strings in a member that is either one string or a list.
std::vector<std::string> texts_of_member(const Json& object, const std::string& name) {
  std::vector<std::string> texts;
  const auto found = object.find(name);
  if (found != object.end() && !found->is_object()) {
    for (const Json& item : *found) {
      if (item.is_string()) {
        texts.push_back(item.get<std::string>());
      }
    }
  }
  return texts;
}

Checked<std::optional<int64_t>> time_claim_ms(const Json& claims, const std::string& name) {
  constexpr double far_ms = 4e18;  // Clamping to this value leaves room for arithmetic in int64_t.
  const auto found = claims.find(name);
  if (found == claims.end()) {
    return std::nullopt;
  }
  if (!found->is_number()) {
    return refused(fmt::format("the token's claim {} is no number", name));
  }
  return std::llround(std::clamp(found->get<double>() * ms_per_second, -far_ms, far_ms));
}

Checked<> check_signature(std::string_view token, const Json& header, const BearerRules& rules) {
  const std::string* algorithm = text_member(header, "alg");
  const std::string_view signature = token.substr(token.rfind('.') + 1);
  const bool is_unsigned = algorithm != nullptr && *algorithm == "none" && signature.empty();
  if (!rules.keys) {
    return is_unsigned ? Checked<>()
                       : refused(
                             "the listener takes only unsigned tokens. For signed ones, set its "
                             "sasl.server.callback.handler.class");
  }
  if (is_unsigned || algorithm == nullptr) {
    return refused("the token is not signed");
  }
  if (header.contains("crit")) {
    return refused("the token's header has critical extensions");
  }
  const auto keys = rules.keys();
  if (!keys) {
    return refused(keys.error().message);
  }
  const std::string* id = text_member(header, "kid");
  const auto fits = [&](const char* name, const std::string& thumbprint) {
    const std::string* wanted = text_member(header, name);
    return wanted == nullptr || thumbprint.empty() || *wanted == thumbprint;
  };
  // Only the first key that fits is tried, as in Apache Kafka.
  const auto key = std::ranges::find_if(*keys, [&](const JsonWebKey& one) {
    return (id == nullptr || *id == one.id) && fits("x5t", one.sha1_thumbprint) &&
           fits("x5t#S256", one.sha256_thumbprint) &&
           std::ranges::count(one.algorithms, *algorithm) > 0;
  });
  if (key == keys->end()) {
    if (rules.on_unknown_key) {
      rules.on_unknown_key();
    }
    return refused("the provider has no key for signatures with the token's kid and alg");
  }
  return has_signed(*key, *algorithm, token.substr(0, token.rfind('.')), signature)
             ? Checked<>()
             : refused("the provider's key has not signed the token");
}

// Checks the token's time claims, and returns its expiry time.
Checked<int64_t> check_times(const Json& claims, const BearerRules& rules, int64_t wall_ms) {
  const bool is_signed = rules.keys != nullptr;
  const auto expires_ms = TRY(time_claim_ms(claims, "exp"));
  const auto issued_ms = TRY(time_claim_ms(claims, "iat"));
  const auto begins_ms = TRY(time_claim_ms(claims, is_signed ? "nbf" : "iat"));
  if (!expires_ms || (is_signed && !issued_ms)) {
    return refused(fmt::format("the token lacks the claim {}", expires_ms ? "iat" : "exp"));
  }
  if (wall_ms - rules.clock_skew_ms >= *expires_ms) {
    return refused("the token has expired");
  }
  if (begins_ms > wall_ms + rules.clock_skew_ms) {
    return refused("the token is not valid yet. Compare the clocks");
  }
  if (issued_ms > expires_ms || begins_ms > expires_ms || (!is_signed && issued_ms == expires_ms)) {
    return refused("the token expires before it begins");
  }
  return *expires_ms;
}

Checked<> check_parties(const Json& claims, const BearerRules& rules) {
  const std::string* issuer = text_member(claims, "iss");
  if (!rules.issuer.empty() && (issuer == nullptr || *issuer != rules.issuer)) {
    return refused("the token's claim iss is not sasl.oauthbearer.expected.issuer");
  }
  const std::vector<std::string> audiences = texts_of_member(claims, "aud");
  if (!rules.audiences.empty() &&
      std::ranges::find_first_of(audiences, rules.audiences) == audiences.end()) {
    return refused("the token's claim aud has none of sasl.oauthbearer.expected.audience");
  }
  return {};
}

Checked<> check_scope(const Json& claims, const BearerRules& rules) {
  std::set<std::string, std::less<>> scope;
  for (const std::string& item : texts_of_member(claims, rules.scope_claim)) {
    const bool is_new = scope.emplace(trim(item)).second;
    if (rules.keys && (!is_new || trim(item).empty())) {
      return refused("the token's scope has an empty or repeated item");
    }
  }
  for (const std::string& item : rules.required_scope) {
    if (!scope.contains(item)) {
      return std::unexpected(BearerRefusal{"the token's scope lacks " + item, true});
    }
  }
  return {};
}

// Parses a list such as "|a|b", whose first character is the separator.
Json list_claim(std::string_view text) {
  Json items = Json::array();
  for (size_t at = 1; text.size() > 1 && at <= text.size();) {
    const size_t end = std::min(text.find(text.front(), at), text.size());
    items.push_back(text.substr(at, end - at));
    at = end + 1;
  }
  return items;
}

Result<Json> number_option(const std::string& name, const std::string& value) {
  Json number = Json::parse(value, nullptr, false);
  if (!number.is_number()) {
    return fail(ErrorCode::SaslAuthenticationFailed,
                fmt::format("{} in sasl.jaas.config must be a number, not '{}'.", name, value));
  }
  return number;
}

}  // namespace web_token
}  // namespace

std::expected<Bearer, BearerRefusal> check_bearer_token(std::string_view token,
                                                        const BearerRules& rules, int64_t wall_ms) {
  const size_t first_dot = token.find('.');
  const auto header = web_token::parse_part(token.substr(0, first_dot));
  if (std::ranges::count(token, '.') != 2 || !header.is_object()) {
    return web_token::refused("the token is no JSON Web Token");
  }
  TRY(web_token::check_signature(token, header, rules));
  const auto claims =
      web_token::parse_part(token.substr(first_dot + 1, token.rfind('.') - first_dot - 1));
  const int64_t expires_ms = TRY(web_token::check_times(claims, rules, wall_ms));
  const std::string* user = web_token::text_member(claims, rules.user_claim);
  if (user == nullptr || trim(*user).empty()) {
    return web_token::refused("the token names no user in its claim " + rules.user_claim);
  }
  // The user's name goes into responses and records, whose strings have a length limit.
  if (user->size() > bearer_user_bytes_max) {
    return web_token::refused(
        fmt::format("the user's name has more than {} bytes", bearer_user_bytes_max));
  }
  if (rules.keys) {
    TRY(web_token::check_parties(claims, rules));
  }
  TRY(web_token::check_scope(claims, rules));
  return Bearer{rules.keys ? std::string(trim(*user)) : *user, expires_ms};
}

std::optional<int64_t> expiry_of_bearer_token(std::string_view token) {
  const size_t begin = token.find('.') + 1;
  const auto claims = web_token::parse_part(token.substr(begin, token.rfind('.') - begin));
  return web_token::time_claim_ms(claims, "exp").value_or(std::nullopt);
}

Result<std::string> make_unsigned_token(const std::map<std::string, std::string>& options,
                                        int64_t wall_ms) {
  constexpr double default_life_s = 3600;
  const double now_s = std::floor(static_cast<double>(wall_ms) / web_token::ms_per_second);
  web_token::Json claims = {{"iat", now_s}, {"exp", now_s + default_life_s}};
  for (const auto& [option, value] : options) {
    const std::string name = option.substr(option.find('_') + 1);
    if (option == "unsecuredLoginLifetimeSeconds" && !value.empty()) {
      const auto life_s = TRY(web_token::number_option(option, value));
      claims["exp"] = now_s + life_s.get<double>();
    } else if (option.starts_with("unsecuredLoginStringClaim_")) {
      claims[name] = value;
    } else if (option.starts_with("unsecuredLoginNumberClaim_")) {
      claims[name] = TRY(web_token::number_option(option, value));
    } else if (option.starts_with("unsecuredLoginListClaim_")) {
      claims[name] = web_token::list_claim(value);
    }
  }
  const std::string text = claims.dump(-1, ' ', false, web_token::Json::error_handler_t::replace);
  return fmt::format("{}.{}.", to_base64url(R"({"alg":"none"})"), to_base64url(text));
}

}  // namespace kafka
