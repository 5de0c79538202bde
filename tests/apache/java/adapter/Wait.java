package adapter;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.InterruptException;

final class Wait {
  /** Returns whether the condition became true in time. */
  static boolean until(Duration timeout, BooleanSupplier condition) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      try {
        Thread.sleep(20);
      } catch (InterruptedException error) {
        throw new InterruptException(error);
      }
    }
    return true;
  }

  /** Returns the exit status, even if the thread is interrupted. Process.onExit() would leave a thread behind. */
  static int forExit(Process process) {
    try {
      return process.waitFor();
    } catch (InterruptedException error) {
      int status = forExit(process);
      Thread.currentThread().interrupt();
      return status;
    }
  }
}
