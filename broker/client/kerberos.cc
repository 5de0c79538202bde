#include "broker/client/kerberos.h"

#include <dlfcn.h>
#include <fmt/core.h>

#include <cstdlib>
#include <memory>

namespace kafka {

namespace {
namespace gss {  // the C binding of RFC 2744

using Handle = void*;
struct Buffer {
  size_t length = 0;
  const char* value = nullptr;
};

constexpr uint32_t continue_needed = 1;
constexpr uint32_t mutual_and_integrity = 2 | 32;
constexpr int initiate_only = 1;
constexpr int mechanism_status = 2;

void* library() {
  static void* const loaded = ::dlopen("libgssapi_krb5.so.2", RTLD_NOW);
  return loaded;
}

// Every function takes a minor status first and returns a major one. Returns whether the exchange
// has to continue.
template <class... Arguments>
Result<bool> call(const char* name, Arguments... arguments);

std::string take(Buffer& buffer) {
  std::string text(buffer.value, buffer.length);
  (void)call("gss_release_buffer", &buffer);
  return text;
}

template <class... Arguments>
uint32_t invoke(const char* name, uint32_t& minor, Arguments... arguments) {
  using Function = uint32_t (*)(uint32_t*, Arguments...);
  return reinterpret_cast<Function>(::dlsym(library(), name))(&minor, arguments...);
}

template <class... Arguments>
Result<bool> call(const char* name, Arguments... arguments) {
  uint32_t minor = 0;
  const uint32_t major = invoke(name, minor, arguments...);
  if (major <= continue_needed) {
    return major == continue_needed;
  }
  uint32_t more = 0;
  Buffer reason;
  invoke("gss_display_status", minor, minor, mechanism_status, Handle{}, &more, &reason);
  return fail(ErrorCode::SaslAuthenticationFailed, "Kerberos: " + take(reason));
}

Result<> import_name(const std::string& text, const char* type, Handle& name) {
  Buffer buffer{text.size(), text.data()};
  TRY(call("gss_import_name", &buffer, *static_cast<Handle*>(::dlsym(library(), type)), &name));
  return {};
}

struct Session {
  Handle client = nullptr;
  Handle service = nullptr;
  Handle credentials = nullptr;
  Handle context = nullptr;
};

void release(Session* session) {
  uint32_t minor = 0;  // a handle that was never set is no error worth reporting
  invoke("gss_delete_sec_context", minor, &session->context, Handle{});
  invoke("gss_release_cred", minor, &session->credentials);
  invoke("gss_release_name", minor, &session->service);
  invoke("gss_release_name", minor, &session->client);
}

}  // namespace gss
}  // namespace

ToolResult<> prepare_kerberos(const SaslLogin& login) {
  if (gss::library() == nullptr) {
    return tool_failure(config_exception,
                        "sasl.mechanism=GSSAPI needs the Kerberos library. Install the package "
                        "libgssapi-krb5-2, or set another sasl.mechanism.");
  }
  if (const std::string keytab = login.option("keyTab"); !keytab.empty()) {
    ::setenv("KRB5_CLIENT_KTNAME", keytab.c_str(), 1);
    ::setenv("KRB5CCNAME", "MEMORY:kafka-tools", 1);  // the user's own tickets stay as they are
  } else if (const std::string cache = login.option("ticketCache"); !cache.empty()) {
    ::setenv("KRB5CCNAME", cache.c_str(), 1);
  }
  return {};
}

Result<> authenticate_kerberos(const SaslLogin& login, const std::string& host,
                               const SaslExchange& exchange) {
  gss::Session session;
  const std::unique_ptr<gss::Session, void (*)(gss::Session*)> owner(&session, gss::release);
  const gss::Handle none = nullptr;
  const std::string service = login.option("serviceName");
  TRY(gss::import_name(fmt::format("{}@{}", service.empty() ? "kafka" : service, host),
                       "GSS_C_NT_HOSTBASED_SERVICE", session.service));
  if (!login.option("keyTab").empty() && !login.option("principal").empty()) {
    TRY(gss::import_name(login.option("principal"), "GSS_C_NT_USER_NAME", session.client));
    TRY(gss::call("gss_acquire_cred", session.client, 0U, none, gss::initiate_only,
                  &session.credentials, none, none));
  }
  std::string answer;
  for (bool continues = true; continues;) {
    gss::Buffer input{answer.size(), answer.data()};
    gss::Buffer token;
    continues = TRY(gss::call("gss_init_sec_context", session.credentials, &session.context,
                              session.service, none, gss::mutual_and_integrity, 0U, none, &input,
                              none, &token, none, none));
    answer = TRY(exchange(gss::take(token)));
  }
  // The broker offers security layers. Kafka uses none.
  gss::Buffer offer{answer.size(), answer.data()};
  gss::Buffer output;
  TRY(gss::call("gss_unwrap", session.context, &offer, &output, none, none));
  (void)gss::take(output);
  gss::Buffer no_layer{4, "\1\0\0\0"};
  TRY(gss::call("gss_wrap", session.context, 0, 0U, &no_layer, none, &output));
  TRY(exchange(gss::take(output)));
  return {};
}

}  // namespace kafka
