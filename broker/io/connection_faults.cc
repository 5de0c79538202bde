// Connection: what a lab's planned faults do to requests and responses (evidence/faults.h).
#include <utility>

#include "broker/evidence/recorder.h"
#include "broker/io/connection.h"

namespace kafka {
namespace {

// Returns two copies of the response's frame, one after the other.
Writer repeated(const Writer& response) {
  Writer both;
  for (int i = 0; i < 2; ++i) {
    size_t done = 0;
    for (const Splice& splice : response.splices()) {
      both.raw(response.bytes().subspan(done, splice.offset - done));
      both.splice(splice.slice);
      done = splice.offset;
    }
    both.raw(response.bytes().subspan(done));
  }
  return both;
}

}  // namespace

// Applies a planned fault to a request. Returns true if the broker must not handle the request.
bool Connection::fault_at_request(uint64_t sequence, std::span<const uint8_t> frame) {
  using Do = FaultInjector::AtRequest::Do;
  FaultInjector::AtRequest fault = recorder_->faults()->at_request(info_.id, sequence, frame);
  if (fault.what == Do::Close) {
    close("a planned fault");
  } else if (fault.what == Do::Answer) {
    reply(sequence, std::move(fault.answer));
  }
  return fault.what != Do::Handle;
}

// Applies a planned fault to a response. Returns true if the response must not be sent now.
bool Connection::fault_at_response(uint64_t sequence, Writer& response) {
  using Do = FaultInjector::AtResponse::Do;
  const FaultInjector::AtResponse fault =
      recorder_->faults()->at_response(info_.id, sequence, response);
  if (fault.what == Do::Close) {
    close("a planned fault");
  } else if (fault.what == Do::Delay) {
    owner_.send_later(*this, sequence, std::move(response), fault.delay_ms);
  } else if (fault.what == Do::SendTwice) {
    response = repeated(response);
    return false;
  }
  return fault.what != Do::Send;
}

// Sends a delayed response, unless the fault extends the delay. recorder_ is null once the client
// has closed its side.
void Connection::end_delay(uint64_t sequence, Writer&& response) {
  const int64_t more_ms =
      recorder_ != nullptr ? recorder_->faults()->at_end_of_delay(info_.id, sequence) : 0;
  if (more_ms > 0) {
    owner_.send_later(*this, sequence, std::move(response), more_ms);
  } else {
    send_delayed(sequence, std::move(response));
  }
}

}  // namespace kafka
