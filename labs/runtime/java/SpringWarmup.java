// Loads the classes that a listener with Spring Boot usually needs, so that lab-java can archive them.
import java.net.InetAddress;
import java.net.ServerSocket;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;

@Configuration
@EnableAutoConfiguration
class SpringWarmup {
  @KafkaListener(topics = "warmup", groupId = "warmup")
  void listen(String neverReceived) {}

  public static void main(String[] arguments) throws Exception {
    Warmup.main(arguments);
    try (var silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      SpringApplication.run(
              SpringWarmup.class,
              "--spring.config.name=warmup", // not the settings of the program in this folder
              "--spring.kafka.bootstrap-servers=127.0.0.1:" + silent.getLocalPort())
          .close();
    }
  }
}
