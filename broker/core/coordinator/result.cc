#include "broker/core/coordinator/result.h"

namespace kafka {

ErrorCode append_error_for_client(ErrorCode error, ErrorCode too_large_error) {
  switch (error) {
    case ErrorCode::UnknownTopicOrPartition:
    case ErrorCode::NotEnoughReplicas:
    case ErrorCode::NotEnoughReplicasAfterAppend:
    case ErrorCode::RequestTimedOut:
      return ErrorCode::CoordinatorNotAvailable;
    case ErrorCode::NotLeaderOrFollower:
    case ErrorCode::KafkaStorageError:
      return ErrorCode::NotCoordinator;
    case ErrorCode::MessageTooLarge:
    case ErrorCode::RecordListTooLarge:
      return too_large_error;
    case ErrorCode::InvalidFetchSize:
      return ErrorCode::UnknownServerError;
    default:
      return error;
  }
}

}  // namespace kafka
