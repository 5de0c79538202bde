// Tap: `./lab tap HOST:PORT` stands before a whole cluster, so that the console shows what an
// application says to it. Each broker gets a Proxy with a port of its own, and a live recording under
// its own id. Clients are told those ports in the place of the brokers' addresses, so they stay on
// the proxies. A broker that joins later gets its proxy when an answer first names it.
//
//   application ──▶ 127.0.0.1:19092 ──▶ broker 1
//              └──▶ 127.0.0.1:41023 ──▶ broker 2 ...
//
// Thread: the loop's.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "broker/evidence/recorder.h"
#include "labs/grader/proxy/proxy.h"

namespace kraftlab {

class Tap {
 public:
  // `live`: the folder of the recordings. `own`: where the first broker's proxy listens.
  Tap(ProxyLoop& loop, std::string live, kafka::ListenAddress own, ClientSecurity security)
      : loop_(loop), live_(std::move(live)), own_(std::move(own)), security_(std::move(security)) {}

  // Asks the broker for the cluster's brokers, and stands before each. `ready` gets an Error where
  // that is not possible; else clients may connect.
  using Ready = std::function<void(const kafka::Result<>&)>;
  kafka::Result<> start(const Advertised& bootstrap, Ready ready);

  int32_t port() const { return port_; }  // of the first broker's proxy

 private:
  struct Gate {
    Advertised broker;
    Advertised told;
    std::unique_ptr<kafka::EvidenceRecorder> recorder;
    std::unique_ptr<Proxy> proxy;
  };

  kafka::Result<BrokerRoute> route_to(const Advertised& broker) const;
  kafka::Result<> check_login() const;
  kafka::Result<> on_metadata(std::span<const uint8_t> frame);
  kafka::Result<> add(int32_t node, const Advertised& broker);
  Advertised told_of(int32_t node, const Advertised& broker);

  ProxyLoop& loop_;
  std::string live_;
  kafka::ListenAddress own_;
  ClientSecurity security_;
  int32_t port_ = 0;
  Advertised bootstrap_;
  std::unique_ptr<Upstream> asking_;
  std::map<int32_t, Gate> gates_;  // by broker id
};

}  // namespace kraftlab
