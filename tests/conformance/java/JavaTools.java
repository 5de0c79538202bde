// Runs Apache Kafka's command-line tools, many in one virtual machine, because each start of one
// costs seconds. A request and an answer are a line each, fields separated by tabs, texts base64:
//
//   time limit in ms | stdin | main class | argument ...
//   exit code | threads that run | stdout | stderr           143: the time was over
//
// A tool's exit ends its thread, not the machine, because Kafka's Exit is replaced. If a tool calls
// System.exit itself, the code is the word `exit`, and the machine then exits with the tool's status.
// Some tools leave clients behind that log for a while: each thread prints to the run that started it.
import java.io.*;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;
import java.util.function.Function;

public class JavaTools {
    static final class Run {
        final CountDownLatch ended = new CountDownLatch(1);
        final List<Runnable> hooks = new CopyOnWriteArrayList<>();
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final CompletableFuture<Void> sent = new CompletableFuture<>();
        volatile int code;
        volatile boolean exitsMachine;
        volatile boolean answered;

        void end(int with) {
            if (ended.getCount() > 0) {
                code = with;
                ended.countDown();
            }
        }
    }

    static volatile Run current;
    static final InheritableThreadLocal<Run> startedBy = new InheritableThreadLocal<>();

    /** System.out or System.err for all runs: what a thread writes goes to its own run. */
    static PrintStream printsTo(Function<Run, OutputStream> stream) {
        return new PrintStream(new OutputStream() {
            @Override public void write(int b) throws IOException { write(new byte[] {(byte) b}, 0, 1); }
            @Override public void write(byte[] bytes, int from, int size) throws IOException {
                Run run = startedBy.get();
                if (run != null) stream.apply(run).write(bytes, from, size);
            }
        }, true, StandardCharsets.UTF_8);
    }

    /** What follows an exit must not run before the answer is out. Then it may: it closes the tool's clients. */
    static void exit(int code) {
        Run run = startedBy.get() != null ? startedBy.get() : current;
        run.end(code);
        try {
            while (!run.answered) Thread.sleep(Long.MAX_VALUE);
        } catch (InterruptedException answered) {
            // goes on below
        }
        throw new Error("stopped");
    }

    /** The shutdown hook. It delays the machine's exit until the response is sent. */
    static void finishBeforeExit() {
        Run run = current;
        run.exitsMachine = true;
        run.end(0);
        run.sent.join();
    }

    static String decode(String field) {
        return new String(Base64.getDecoder().decode(field), StandardCharsets.UTF_8);
    }

    static String encode(ByteArrayOutputStream text) {
        return Base64.getEncoder().encodeToString(text.toByteArray());
    }

    static String run(String[] fields) throws Exception {
        String[] arguments = new String[fields.length - 3];
        for (int i = 0; i < arguments.length; i++) arguments[i] = decode(fields[i + 3]);
        System.setIn(new ByteArrayInputStream(decode(fields[1]).getBytes(StandardCharsets.UTF_8)));
        Run run = new Run();
        current = run;
        startedBy.set(run);  // the threads made from here on inherit it
        Thread tool = new Thread(() -> {
            try {
                Class.forName(fields[2]).getMethod("main", String[].class).invoke(null, (Object) arguments);
                run.end(0);
            } catch (InvocationTargetException thrown) {
                System.err.print("Exception in thread \"main\" ");
                thrown.getCause().printStackTrace();
                run.end(1);
            } catch (Throwable thrown) {
                thrown.printStackTrace();
                run.end(1);
            }
        });
        tool.setDaemon(true);
        tool.start();
        boolean inTime = run.ended.await(Long.parseLong(fields[0]), TimeUnit.MILLISECONDS);
        for (Runnable hook : run.hooks) {
            Thread thread = new Thread(hook);
            thread.setDaemon(true);
            thread.start();
            thread.join(5000);
        }
        System.out.flush();
        System.err.flush();
        String code = run.exitsMachine ? "exit" : String.valueOf(inTime ? run.code : 143);
        String answer = code + "\t" + Thread.activeCount() + "\t" + encode(run.out) + "\t" + encode(run.err);
        run.answered = true;
        tool.interrupt();
        return answer;
    }

    /** Kafka's class Exit, which 4.4 has moved to another package. */
    static Class<?> exitClass() throws ClassNotFoundException {
        try {
            return Class.forName("org.apache.kafka.common.utils.internals.Exit");
        } catch (ClassNotFoundException earlierRelease) {
            return Class.forName("org.apache.kafka.common.utils.Exit");
        }
    }

    /** Gives a setter of Exit an object that passes the arguments of each call to `action`. */
    static void replaceInExit(String setter, Consumer<Object[]> action) throws ReflectiveOperationException {
        Method set = Arrays.stream(exitClass().getMethods()).filter(m -> m.getName().equals(setter)).findAny().orElseThrow();
        set.invoke(null, Proxy.newProxyInstance(JavaTools.class.getClassLoader(), set.getParameterTypes(), (proxy, method, arguments) -> {
            action.accept(arguments);
            return null;
        }));
    }

    public static void main(String[] none) throws Exception {
        PrintStream answers = System.out;
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        replaceInExit("setExitProcedure", arguments -> exit((int) arguments[0]));
        replaceInExit("setHaltProcedure", arguments -> exit((int) arguments[0]));
        replaceInExit("setShutdownHookAdder", arguments -> current.hooks.add((Runnable) arguments[1]));
        Runtime.getRuntime().addShutdownHook(new Thread(JavaTools::finishBeforeExit));
        System.setOut(printsTo(run -> run.out));
        System.setErr(printsTo(run -> run.err));
        String line;
        while ((line = requests.readLine()) != null) {
            answers.println(run(line.split("\t", -1)));
            answers.flush();
            current.sent.complete(null);
        }
        Runtime.getRuntime().halt(0);
    }
}
