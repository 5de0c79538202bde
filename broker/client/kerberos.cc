#include "broker/client/kerberos.h"

#include <fmt/format.h>
#include <gssapi/gssapi.h>

#include <cstdlib>

#include "broker/base/optional_library.h"

namespace kafka {

namespace {
namespace gss {

const OptionalLibrary& library() {
  static const OptionalLibrary loaded("libgssapi_krb5.so.2", "libgssapi-krb5-2");
  return loaded;
}

template <class Symbol>
Symbol* find(const char* name) {
  return library().find<Symbol>(name);
}

// The GSSAPI functions and constants that this file uses, with the types from the library's header.
struct Symbols {
  decltype(&gss_acquire_cred) acquire_cred = find<decltype(gss_acquire_cred)>("gss_acquire_cred");
  decltype(&gss_delete_sec_context) delete_sec_context =
      find<decltype(gss_delete_sec_context)>("gss_delete_sec_context");
  decltype(&gss_display_status) display_status =
      find<decltype(gss_display_status)>("gss_display_status");
  decltype(&gss_import_name) import_name = find<decltype(gss_import_name)>("gss_import_name");
  decltype(&gss_init_sec_context) init_sec_context =
      find<decltype(gss_init_sec_context)>("gss_init_sec_context");
  decltype(&gss_release_buffer) release_buffer =
      find<decltype(gss_release_buffer)>("gss_release_buffer");
  decltype(&gss_release_cred) release_cred = find<decltype(gss_release_cred)>("gss_release_cred");
  decltype(&gss_release_name) release_name = find<decltype(gss_release_name)>("gss_release_name");
  decltype(&gss_unwrap) unwrap = find<decltype(gss_unwrap)>("gss_unwrap");
  decltype(&gss_wrap) wrap = find<decltype(gss_wrap)>("gss_wrap");
  gss_OID service_name = *find<gss_OID>("GSS_C_NT_HOSTBASED_SERVICE");
  gss_OID user_name = *find<gss_OID>("GSS_C_NT_USER_NAME");
};

gss_buffer_desc buffer_of(std::string& text) {
  return {text.size(), text.data()};
}

// The handles of one login.
struct Session : Symbols {
  gss_name_t client = GSS_C_NO_NAME;
  gss_name_t service = GSS_C_NO_NAME;
  gss_cred_id_t credentials = GSS_C_NO_CREDENTIAL;
  gss_ctx_id_t context = GSS_C_NO_CONTEXT;
  OM_uint32 minor = 0;  // Every GSSAPI call stores its minor status here.

  Session() = default;
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session() {  // Errors are ignored, because some handles may never have been set.
    delete_sec_context(&minor, &context, GSS_C_NO_BUFFER);
    release_cred(&minor, &credentials);
    release_name(&minor, &service);
    release_name(&minor, &client);
  }

  std::string take(gss_buffer_desc& buffer) {
    std::string text(static_cast<const char*>(buffer.value), buffer.length);
    release_buffer(&minor, &buffer);
    return text;
  }

  // Checks a GSSAPI call's major status, and returns whether the exchange must continue.
  Result<bool> check(OM_uint32 major) {
    if (GSS_ERROR(major) == 0) {
      return (major & GSS_S_CONTINUE_NEEDED) != 0;
    }
    OM_uint32 more = 0;
    gss_buffer_desc reason{};
    display_status(&minor, minor, GSS_C_MECH_CODE, GSS_C_NO_OID, &more, &reason);
    return fail(ErrorCode::SaslAuthenticationFailed, "Kerberos: " + take(reason));
  }

  Result<bool> import(std::string text, gss_OID type, gss_name_t& name) {
    gss_buffer_desc buffer = buffer_of(text);
    return check(import_name(&minor, &buffer, type, &name));
  }
};

}  // namespace gss
}  // namespace

ToolResult<> prepare_kerberos(const SaslLogin& login) {
  if (!gss::library().is_loaded()) {
    return tool_failure(config_exception,
                        fmt::format("sasl.mechanism=GSSAPI needs the Kerberos library, but {}.",
                                    gss::library().error()));
  }
  if (const std::string keytab = login.option("keyTab"); !keytab.empty()) {
    ::setenv("KRB5_CLIENT_KTNAME", keytab.c_str(), 1);
    // A private cache leaves the user's own tickets unchanged.
    ::setenv("KRB5CCNAME", "MEMORY:kafka-tools", 1);
  } else if (const std::string cache = login.option("ticketCache"); !cache.empty()) {
    ::setenv("KRB5CCNAME", cache.c_str(), 1);
  }
  return {};
}

Result<> authenticate_kerberos(const SaslLogin& login, const std::string& host,
                               const SaslExchange& exchange) {
  gss::Session session;
  const std::string service = login.option("serviceName");
  TRY(session.import(fmt::format("{}@{}", service.empty() ? "kafka" : service, host),
                     session.service_name, session.service));
  if (!login.option("keyTab").empty() && !login.option("principal").empty()) {
    TRY(session.import(login.option("principal"), session.user_name, session.client));
    TRY(session.check(session.acquire_cred(&session.minor, session.client, 0, GSS_C_NO_OID_SET,
                                           GSS_C_INITIATE, &session.credentials, nullptr,
                                           nullptr)));
  }
  std::string answer;
  gss_buffer_desc output{};
  for (bool continues = true; continues;) {
    gss_buffer_desc input = gss::buffer_of(answer);
    continues = TRY(session.check(session.init_sec_context(
        &session.minor, session.credentials, &session.context, session.service, GSS_C_NO_OID,
        GSS_C_MUTUAL_FLAG | GSS_C_INTEG_FLAG, 0, GSS_C_NO_CHANNEL_BINDINGS, &input, nullptr,
        &output, nullptr, nullptr)));
    answer = TRY(exchange(session.take(output)));
  }
  // The broker offers security layers. Kafka uses none.
  gss_buffer_desc offer = gss::buffer_of(answer);
  TRY(session.check(
      session.unwrap(&session.minor, session.context, &offer, &output, nullptr, nullptr)));
  session.take(output);
  std::string no_layer("\1\0\0\0", 4);
  gss_buffer_desc choice = gss::buffer_of(no_layer);
  TRY(session.check(session.wrap(&session.minor, session.context, 0, GSS_C_QOP_DEFAULT, &choice,
                                 nullptr, &output)));
  TRY(exchange(session.take(output)));
  return {};
}

}  // namespace kafka
