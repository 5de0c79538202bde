// Prints its argument, and calls System.exit with it, as some of Apache Kafka's tools do.
public class ExitWith {
    public static void main(String[] arguments) {
        System.out.println(arguments[0]);
        System.exit(Integer.parseInt(arguments[0]));
    }
}
