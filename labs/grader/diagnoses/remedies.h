// A remedy is a change to a client. Its text is whole sentences for one library, which work when
// they are followed literally.
#pragma once

#include <cstdint>
#include <string>

#include "labs/grader/model/clients/connection_view.h"

namespace kraftlab::diagnoses {

enum class Remedy : uint8_t {
  None,
  ReadFromStart,
  Commit,
  CommitNextOffset,
  CloseConsumer,
  PollSooner,
  KeepSession,
  SessionTimeout,
  OwnGroup,
  OwnInstanceId,
  RoundRobin,
  SameAssignor,
  Subscribe,
  FetchSooner,
  ReadCommitted,
  Idempotence,
  AcksAll,
  BatchMore,

  JavaPartitioner,
  TransactionTimeout,
  OwnTransactionalId,
  EnableSasl,
  DisableSasl
};

std::string remedy_text(Remedy remedy, Library library);

}  // namespace kraftlab::diagnoses
