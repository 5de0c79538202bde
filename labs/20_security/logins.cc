#include "labs/20_security/logins.h"

#include <algorithm>
#include <optional>

#include "labs/20_security/scenario.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab::security {
namespace {

// A client that has failed so often will not succeed with the same settings.
constexpr size_t failed_connections_max = 5;

constexpr Term sasl_ssl{.usual = "security.protocol=SASL_SSL",
                        .kafka_python = "security_protocol='SASL_SSL'",
                        .franz_go = "kgo.DialTLSConfig"};
constexpr Term sasl_login{.usual = "security.protocol=SASL_SSL",
                          .kafka_python = "security_protocol='SASL_SSL'",
                          .franz_go = "kgo.SASL"};
constexpr Term trusted_ca{.usual = "ssl.ca.location",
                          .shell = "ssl.truststore.location (kcat: ssl.ca.location)",
                          .kafka_python = "ssl_cafile",
                          .aiokafka = "ssl_context",
                          .franz_go = "tls.Config.RootCAs",
                          .java = "ssl.truststore.location"};
constexpr Term scram{.usual = "sasl.mechanism=SCRAM-SHA-256",
                     .kafka_python = "sasl_mechanism='SCRAM-SHA-256'",
                     .franz_go = "scram.Sha256"};
constexpr Term no_verification{.usual = "enable.ssl.certificate.verification=false",
                               .kafka_python = "ssl.CERT_NONE",
                               .franz_go = "InsecureSkipVerify",
                               .java = "ssl.engine.factory.class"};
constexpr Term no_host_check{.usual = "ssl.endpoint.identification.algorithm=none",
                             .kafka_python = "ssl_check_hostname=False",
                             .aiokafka = "check_hostname = False",
                             .franz_go = "InsecureSkipVerify",
                             .java = "ssl.endpoint.identification.algorithm=\"\""};

std::vector<UserLogin> programs_logins(const Model& model) {
  std::vector<UserLogin> logins = logins_of(model);
  std::erase_if(logins, [](const UserLogin& login) { return !login.by_program(); });
  return logins;
}

// Whether this start of a program may have sent the request. The broker cannot always see which
// process owns a connection, so a later request of an unknown program counts, too.
bool may_be_from(const Fact& fact, const Incarnation& start) {
  return fact.program == start.program ||
         (fact.by_program() && fact.program == 0 && fact.arrived_us >= start.started_us);
}

std::optional<UserLogin> first_login(const Model& model, const Role& service) {
  const Incarnation* start = start_of(model, service);
  const Role& other = service.program == shop.program ? billing : shop;
  for (const UserLogin& login : programs_logins(model)) {
    if (start != nullptr && may_be_from(login, *start) &&
        (login.program != 0 || login.principal != other.principal())) {
      return login;
    }
  }
  return std::nullopt;
}

const Exchange* first_request_on(const Model& model, std::string_view listener) {
  const auto found = std::ranges::find(model.exchanges, listener, &Exchange::listener);
  return found != model.exchanges.end() ? &*found : nullptr;
}

// Fails a program that has connected without TLS. The failure is final only after the login, which
// shows whose password was exposed, or when the connection has closed.
Finding without_tls(const Model& model, const Exchange& first, const Message& expected) {
  const Message advice =
      msg("a password does not encrypt the connection. Connect to $BOOTSTRAP with {}", sasl_ssl);
  for (const UserLogin& login : programs_logins(model)) {
    if (model.exchanges.at(login.frame - 1).listener == no_tls_listener) {
      return fail_with(
          {expected,
           login.mechanism == "PLAIN"
               ? msg("frame {}: {} logs in with PLAIN and without TLS. The network can read its "
                     "password and its records",
                     login.frame, told(login.principal))
               : msg("frame {}: {} logs in with {} and without TLS. The network can read and "
                     "change its records",
                     login.frame, told(login.principal), login.mechanism),
           advice},
          true);
    }
  }
  const auto connection = model.connections.find(first.connection);
  return fail_with({expected, msg("frame {} came without TLS", Frame{first.frame}), advice},
                   connection != model.connections.end() && connection->second.is_closed);
}

size_t failed_connections(const Model& model, const Incarnation& start, std::string_view listener) {
  const auto principals = principals_by_connection(model);
  return static_cast<size_t>(std::ranges::count_if(model.connections, [&](const auto& entry) {
    const auto& [id, connection] = entry;
    return connection.listener == listener && connection.is_closed && !principals.contains(id) &&
           (connection.process_group == start.process ||
            (connection.process_group == 0 && connection.time_us >= start.started_us));
  }));
}

// Explains why a service did not log in. The furthest step of a login that it reached shows which
// setting is wrong.
Failure why_no_login(const Model& model, const Role& service, const Incarnation& start) {
  const auto is_its = [&](const Fact& fact) { return may_be_from(fact, start); };
  const std::vector<Fact> refused = refused_logins_of(model);
  if (const auto first = std::ranges::find_if(refused, is_its); first != refused.end()) {
    const auto error = static_cast<kafka::ErrorCode>(first->error);
    return {.saw = msg("frame {}: the login of {} gets {}", first->frame, service.user,
                       kafka::name(error)),
            .advice = error == kafka::ErrorCode::UnsupportedSaslMechanism
                          ? msg("this listener has only SCRAM users. Use {}", scram)
                          : msg("log in as {}, with the text in $LAB_DATA/{}.password",
                                service.user, service.user)};
  }
  if (const auto first = std::ranges::find_if(model.requests, is_its);
      first != model.requests.end()) {
    return {.saw = msg("frame {}: {} has a TLS connection, but completes no login", first->frame,
                       service.user),
            .advice = msg("TLS only encrypts. To log in, use {} with {}", sasl_login, scram)};
  }
  if (failed_connections(model, start, no_tls_listener) > 0) {
    return {.saw = msg("{} connects to the listener without TLS", service.user),
            .advice = msg("each listener has one protocol. The one with TLS is at $BOOTSTRAP")};
  }
  if (failed_connections(model, start, tls_listener) > 0) {
    return {.saw = msg("{} connects, but completes no TLS handshake", service.user),
            .advice = msg("use {}, and trust $LAB_DATA/ca.crt with {}", sasl_ssl, trusted_ca)};
  }
  return {.saw = msg("{} does not connect to the broker", service.user),
          .advice = msg("with ROLE={}, run must start that service, and connect to $BOOTSTRAP",
                        service.user)};
}

Finding accepted_impostor(const Impostor& impostor, Frame frame, const Message& expected) {
  if (impostor.has_foreign_ca) {
    return fail_with(
        {expected, msg("frame {}: {} sends a request to the impostor", frame, impostor.victim.user),
         msg("without the check, anybody can pretend to be the broker. Remove {}, and trust "
             "$LAB_DATA/ca.crt with {}",
             no_verification, trusted_ca),
         msg("an impostor showed a certificate from another CA")},
        true);
  }
  return fail_with(
      {expected, msg("frame {}: {} sends a request to the impostor", frame, impostor.victim.user),
       msg("the CA signs the certificates of other hosts, too. Check the host name: remove {}",
           no_host_check),
       msg("an impostor showed a certificate from your CA, for the host wiki.example")},
      true);
}

Finding wrong_user(const Message& saw, const std::string& principal, const Message& expected) {
  return fail_with({expected, saw,
                    principal == admin.principal()
                        ? msg("admin is a super user, and no ACL limits it. Use it only in acls.sh")
                        : msg("a shared user needs the rights of both services. Log in as $ROLE")},
                   true);
}

// Pairs each write, delivery and commit with the service whose job it is. A login does not always
// show its program, but the topic of a request shows which service sent it.
std::vector<std::pair<Fact, Role>> work_by_owner(const Model& model) {
  std::vector<std::pair<Fact, Role>> work;
  const auto add = [&](const auto& facts, const Role& owner) {
    for (const Fact& fact : facts) {
      if (fact.took_effect()) {
        work.emplace_back(fact, owner);
      }
    }
  };
  std::vector<Fetch> deliveries = model.fetches_from(orders_topic);
  std::erase_if(deliveries, [](const Fetch& fetch) { return !fetch.is_delivery(); });
  add(model.sent(orders_topic), shop);
  add(deliveries, billing);
  add(model.sent(invoices_topic), billing);
  add(model.commits_for(orders_topic), billing);
  return work;
}

}  // namespace

Finding services_log_in_over_tls(const Model& model) {
  const Message expected = msg("shop and billing log in, and every connection has TLS");
  if (const Exchange* first = first_request_on(model, no_tls_listener)) {
    return without_tls(model, *first, expected);
  }
  if (!has_ended(model, admin)) {
    return fail_with({expected, msg("the admin step did not end, so the services did not start"),
                      msg("with ROLE=admin, run must only write the ACLs, and then end")});
  }
  std::vector<Fact> logins;
  std::optional<Finding> failure;
  for (const Role& service : services) {
    const Incarnation* start = start_of(model, service);
    if (const auto login = first_login(model, service)) {
      logins.push_back(*login);
    } else if (start == nullptr) {
      return not_reached(expected);
    } else if (!failure || !failure->final) {
      Failure why = why_no_login(model, service, *start);
      why.expected = expected;
      const size_t failed = failed_connections(model, *start, tls_listener) +
                            failed_connections(model, *start, no_tls_listener);
      if (!failure || failed > 0 || has_ended(model, service)) {
        failure = fail_with(std::move(why),
                            has_ended(model, service) || failed >= failed_connections_max);
      }
    }
  }
  return failure ? *failure : pass_with(expected, msg("both logged in over TLS"), logins);
}

Finding impostors_are_refused(const Model& model) {
  const Message expected = msg("each service refuses a broker with a wrong certificate");
  for (const Impostor& impostor : impostors) {
    if (const auto* request = first_request_on(model, impostor_listener(impostor.victim.program))) {
      // A client without any check accepts both kinds of impostor, and needs the advice about the
      // CA. So a failure about the host name is final only once the impostors with a foreign CA
      // were refused.
      Finding finding = accepted_impostor(impostor, Frame{request->frame}, expected);
      finding.final =
          impostor.has_foreign_ca || std::ranges::all_of(impostors, [&](const Impostor& other) {
            return !other.has_foreign_ca || has_refused(model, other);
          });
      return finding;
    }
  }
  for (const Impostor& impostor : impostors) {
    if (start_of(model, impostor.victim) == nullptr) {
      return not_reached(expected);
    }
    if (!has_refused(model, impostor)) {
      return fail_with(
          {expected,
           msg("{} got the address of an impostor, and began no TLS handshake with it",
               impostor.victim.user),
           msg("the grader starts each service three times. Each start must connect to its own "
               "$BOOTSTRAP")},
          has_ended(model, impostor.victim) && first_login(model, shop) &&
              first_login(model, billing));
    }
  }
  const Event* started =
      find_program(model, impostors[0].victim.program, ProgramState::Is::Started);
  return pass_with(expected, msg("no request reached an impostor"), *started);
}

Finding services_are_their_own_users(const Model& model) {
  const Message expected = msg("shop works as User:shop, and billing as User:billing");
  const Incarnation* admin_step = start_of(model, admin);
  std::vector<UserLogin> own;
  for (const UserLogin& login : programs_logins(model)) {
    if (admin_step == nullptr || login.arrived_us < admin_step->ended_us) {
      continue;
    }
    const auto* service = std::ranges::find(services, login.program, &Role::program);
    if (service != services.end() && login.principal != service->principal()) {
      return wrong_user(
          msg("frame {}: {} logs in as {}", login.frame, service->user, told(login.principal)),
          login.principal, expected);
    }
    if (login.principal == admin.principal()) {
      return wrong_user(msg("frame {}: a login as User:admin, after the admin step", login.frame),
                        login.principal, expected);
    }
    own.push_back(login);
  }
  auto principals = principals_by_connection(model);
  for (const auto& [fact, owner] : work_by_owner(model)) {
    const std::string& principal = principals[fact.connection];
    if (!principal.empty() && principal != owner.principal()) {
      return wrong_user(
          msg("frame {}: {} does the work of {}", fact.frame, told(principal), owner.user),
          principal, expected);
    }
  }
  return pass_with(expected, msg("each service used its own user"), own);
}

Finding new_password_is_used(const Model& model) {
  const Message expected = msg("shop logs in with its new password");
  const Deed* change = find_deed<action::ChangePassword>(model);
  if (change == nullptr) {
    return not_reached(expected);
  }
  const auto is_later = [&](const Fact& fact) {
    return fact.by_program() && fact.frame > change->after_frame;
  };
  for (const UserLogin& login : logins_of(model)) {
    if (is_later(login) && login.principal == shop.principal()) {
      return pass_with(expected, msg("frame {}: it logged in again", login.frame), login);
    }
  }
  const std::vector<Fact> refused = refused_logins_of(model);
  const auto first = std::ranges::find_if(refused, is_later);
  if (first == refused.end() && model.fault(0) == nullptr) {
    return not_reached(expected);
  }
  return fail_with(
      {expected,
       first != refused.end() ? msg("frame {}: the login of {} gets {}", first->frame, shop.user,
                                    kafka::name(static_cast<kafka::ErrorCode>(first->error)))
                              : msg("shop did not log in again"),
       msg("an open connection outlives its password, but the next login needs the new one. Read "
           "shop.password again, and give it to the client")
           .as_lesson("new-password"),
       joined({msg("the password of shop changed"), model.fault_line(0)}, "; ")},
      has_ended(model, shop));
}

}  // namespace kraftlab::security
