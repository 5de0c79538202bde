"""Makes programs of the code in the labs' texts. A snippet can use the functions of its lab's starter.

An example finds a producer, and a consumer of the group $READERS that fetches one batch at a time.
$GIVEN can ask for more:

    record         the consumer has subscribed to `weather`, and has read one record
    id             the producer has a transactional id
    transaction    the producer has begun a transaction, which it commits after the example

A hint's fragment is only compiled. Its function has the variables of the learner's program as parameters.
Each function here returns the command that runs an example.
"""

import ast
import itertools
import re
import shutil
import subprocess
import sys

from support import nodes
from support.folders import ROOT
from support.snippets import without_gaps

RUNTIME = ROOT / "labs/runtime"


def succeeds(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, **options)
    assert done.returncode == 0, done.stdout + done.stderr


def by_lab(snippets):
    groups = itertools.groupby(sorted(snippets, key=str), lambda snippet: snippet.folder)
    return {folder: list(group) for folder, group in groups}


def is_hint(snippet):
    return snippet.place.startswith("hint")


def sh(_snippets, _folder):
    return lambda example: ["sh", "-ec", example.code]


def bash(_snippets, _folder):
    def command(example):
        starter = (example.folder / "app/sh/run").read_text()
        functions = re.findall(r"(?m)^\w+\(\) {.*\n", starter)
        return ["bash", "-c", "".join([*functions, "staying=1\n", example.code])]

    return command


def yaml(_snippets, _folder):
    """A part of a compose file is no program, so its check has it graded."""
    return lambda _example: None


PYTHON_GIVEN = """
import os, subprocess, time
from confluent_kafka import *
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType

bootstrap, given, receipts = os.environ["BOOTSTRAP"], os.environ["GIVEN"], []
settings = {"bootstrap.servers": bootstrap}
admin = AdminClient(settings)
if "SCHEMA_REGISTRY_URL" in os.environ:
    from confluent_kafka.schema_registry import SchemaRegistryClient
    registry = SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URL"]})
consumer = Consumer(settings | reading | {
    "group.id": os.environ["READERS"], "auto.offset.reset": "earliest", "enable.auto.commit": False,
    "max.partition.fetch.bytes": 1})
has_id = "transaction" in given or given == "id"
producer = Producer(settings | writing | ({"transactional.id": "given"} if has_id else {}))
if "record" in given:
    consumer.subscribe(["weather"])
    while (message := consumer.poll()).error():
        pass
if "transaction" in given:
    producer.init_transactions()
    producer.begin_transaction()
"""


def python(_snippets, _folder):
    def command(example):
        starter = (example.folder / "app/python/main.py").read_text()
        functions = [ast.unparse(one) for one in ast.parse(starter).body if isinstance(one, ast.FunctionDef)]
        # Elsewhere, an example must ask for the delivery report itself.
        writing = '{"on_delivery": stop_on_error}' if example.lab in ("01", "21") else "{}"
        reading = {"enable.partition.eof": example.lab == "02"}
        end = 'if "transaction" in given: producer.commit_transaction()'
        parts = [*functions, f"writing, reading = {writing}, {reading}", PYTHON_GIVEN, example.code, end]
        return [sys.executable, "-c", "\n".join(parts)]

    return command


CPP_GIVEN = """
extern RdKafka::Conf *conf, *reading;  // for hints
extern RdKafka::Producer *producer, *producer_;
extern RdKafka::KafkaConsumer *consumer, *consumer_;

bool is_given(const char* what) { return environment("GIVEN").find(what) != std::string::npos; }

struct Given {
  explicit Given(bool reports_end) {
    auto writing = configuration(), reading = configuration();
    set(*writing, "dr_cb", &stop_on_error);
    if (is_given("transaction") || is_given("id")) set(*writing, "transactional.id", "given");
    producer = create<RdKafka::Producer>(*writing);
    set(*reading, "group.id", environment("READERS"));
    set(*reading, "auto.offset.reset", "earliest");
    set(*reading, "enable.auto.commit", false);
    set(*reading, "max.partition.fetch.bytes", 1);
    set(*reading, "enable.partition.eof", reports_end);
    consumer = create<RdKafka::KafkaConsumer>(*reading);
    if (is_given("record")) {
      check(consumer->subscribe({"weather"}));
      do message.reset(consumer->consume(-1)); while (message->err());
    }
    if (is_given("transaction")) {
      check(producer->init_transactions(-1));
      check(producer->begin_transaction());
    }
  }
  ~Given() {
    if (is_given("transaction")) check(producer->commit_transaction(-1));
    std::cout.flush();
    std::_Exit(0);
  }
  std::unique_ptr<RdKafka::Conf> conf = configuration();
  std::unique_ptr<RdKafka::Producer> producer;
  std::unique_ptr<RdKafka::KafkaConsumer> consumer;
  std::unique_ptr<RdKafka::Message> message;
};
"""
CPP_OBJECTS = {  # an example gets those that it uses
    "message": "auto& message = *given.message;",
    "database": "Database database;",
    "writer": "Writer writer({});",
    "record": """Reader reader({{"group.id", environment("READERS") + "-own"}, {"auto.offset.reset", "earliest"}});
                 reader.subscribe("weather"); const Record record = reader.next();""",
}
CPP_PARAMETERS = {
    "01": "std::istream& cities",
    "02": "RdKafka::Message* message, bool at_end",
    "04": "RdKafka::Message& message",
    "05": "z_stream stream",
    "07": "RdKafka::DeliveryReportCb& reports",
    "11": "Worker& worker, RdKafka::Message* message, bool at_least_once",
    "12": "RdKafka::Conf* consumer, RdKafka::Message& message",
    "17": """RdKafka::Message* message, std::map<std::string, long> totals_, std::string customer,
             void write(std::string, std::string, std::string)""",
    "20": "RdKafka::Event& event",
    "21": "Record record, Bank& bank, Writer& writer, int pause_ms, int attempts_max",
    "30": "Orders& orders, Bank& bank, Writer& paid, int calls_max, const Consumer& consumer",
}


def cpp_function(snippet):
    if is_hint(snippet):
        return f"inline void {snippet.place}({CPP_PARAMETERS.get(snippet.lab, '')}) {{ {without_gaps(snippet.code)}; }}"
    used = set(re.findall(r"(\w+)\.\w", snippet.code)) - set(re.findall(r"\w& (\w+)\)", snippet.code))  # no parameters
    objects = [line for name, line in CPP_OBJECTS.items() if name in used]
    return f"""void {snippet.place}() {{
        Given given({int(snippet.lab == "02")});
        auto& conf = given.conf;
        auto &producer = given.producer, &producer_ = producer;
        auto &consumer = given.consumer, &consumer_ = consumer;
        {"".join(objects)} {{ {snippet.code} }} }}"""


def cpp(snippets, folder):
    headers, labs = {"#include <zlib.h>\n": None}, []
    for lab, own in by_lab(snippets).items():
        starter = (lab / "app/cpp/main.cc").read_text()
        headers |= dict.fromkeys(re.findall(r"(?m)^#include .*\n", starter))
        headers |= dict.fromkeys(f"{line}\n" for one in own for line in re.findall(r"#include <.*>", one.code))
        functions = "\n".join(map(cpp_function, own))
        starter = re.sub("(?m)^#include .*", "", starter).replace("int main() {", "inline int starter() {")
        labs.append(f"namespace lab{lab.name[:2]} {{ {starter} {functions} }}\n")
    calls = [f'if (name == "{one}") lab{one.lab}::{one.place}();' for one in snippets if not is_hint(one)]
    main = f"int main(int, char** words) {{ const std::string name = words[1]; {''.join(calls)} return 2; }}"
    (folder / "examples.cc").write_text("".join([*headers, CPP_GIVEN, *labs, main]))
    options = [f"-I{RUNTIME / 'cpp'}", "-I/usr/include/postgresql", "-lrdkafka++", "-lrdkafka", "-lz", "-lpq"]
    succeeds("c++", "-std=c++23", "-w", "examples.cc", *options, "-o", "examples", cwd=folder)
    return lambda example: [folder / "examples", str(example)]


GO_MAIN = """
func main() {
    ctx, options := context.Background(), []kgo.Opt{kgo.SeedBrokers(os.Getenv("BOOTSTRAP"))}
    own := append(options, kgo.FetchMaxPartitionBytes(1))
    if strings.Contains(os.Getenv("GIVEN"), "record") || os.Args[1] == "02-step2-go" {
        own = append(own, kgo.ConsumerGroup(os.Getenv("READERS")),
            kgo.ConsumeTopics("weather"), kgo.DisableAutoCommit())
    }
    if strings.HasPrefix(os.Args[1], "15-") { own = append(own, kgo.MaxVersions(nil)) }
    client, err := kgo.NewClient(own...)
    if err != nil { panic(err) }
    record := &kgo.Record{Topic: "weather", Value: []byte("sunny")}
    if strings.Contains(os.Getenv("GIVEN"), "record") { record = client.PollRecords(ctx, 1).Records()[0] }
    options = append(options, kgo.ConsumerGroup(os.Getenv("READERS") + "-own"), kgo.ConsumeTopics("weather"))
    examples[os.Args[1]](ctx, client, record, options)
}
"""
GO_SIGNATURE = "ctx context.Context, client *kgo.Client, record *kgo.Record, options []kgo.Opt"
GO_PACKAGES = [
    *(
        "bytes",
        "compress/gzip",
        "context",
        "crypto/tls",
        "crypto/x509",
        "fmt",
        "log",
        "os",
        "strconv",
        "strings",
        "time",
    ),
    *(f"github.com/twmb/franz-go/pkg/{name}" for name in ("kgo", "kmsg", "sasl/scram")),
]
GO_PARAMETERS = {
    "01": "names []string, request *kmsg.CreateTopicsRequest",
    "02": "atEnd bool, partition kgo.FetchTopicPartition",
    "05": "batch []byte",
    "11": "atLeastOnce bool, act, commit func(*kgo.Record)",
    "12": "worker string, output *kgo.Record",
    "15": "leader string, quorum kmsg.DescribeQuorumResponseTopicPartition",
    "17": "totals map[string]int",
    "19": "order *kgo.Record",
    "30": "unpaid []*Order",
}


def go_function(snippet):
    if not is_hint(snippet):
        return f'func init() {{ examples["{snippet}"] = func({GO_SIGNATURE}) {{ {{ {snippet.code} }} }} }}\n'
    code = re.sub(r"(?ms)^kgo\..*,\n\Z", r"_ = []kgo.Opt{\g<0>}\n", without_gaps(snippet.code))
    used = "".join(
        f"_ = {name}\n" for names in re.findall(r"(?m)^(\w+(?:, \w+)*) :=", code) for name in names.split(", ")
    )
    return f"func {snippet.place}({GO_SIGNATURE}, {GO_PARAMETERS.get(snippet.lab, '')}) {{ {{ {code}{used} }} }}\n"


def go(snippets, folder):
    shutil.copytree(RUNTIME / "go", folder, dirs_exist_ok=True)
    for lab, own in by_lab(snippets).items():
        package = shutil.copytree(lab / "app/go", folder / lab.name)
        (package / "main.go").write_text((package / "main.go").read_text().replace("func main()", "func starter()"))
        code = f"var examples = map[string]func({GO_SIGNATURE}){{}}{GO_MAIN}{''.join(map(go_function, own))}"
        used = [f'"{path}"' for path in GO_PACKAGES if re.search(rf"\b{path.split('/')[-1]}\.[A-Z]", code)]
        (package / "examples.go").write_text(f"package main\nimport ({'; '.join(used)})\n{code}")
    succeeds("go", "list", "-export", "./...", cwd=folder)  # it compiles, but does not link

    def command(example):
        succeeds("go", "build", "-o", "examples", cwd=folder / example.folder.name)
        return [folder / example.folder.name / "examples", str(example)]

    return command


JAVA_IMPORTS = "import module java.base;" + "".join(
    f"import org.apache.kafka.clients.{name}.*;" for name in ("admin", "consumer", "producer")
)
JAVA_GIVEN = """package given;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
IMPORTS
public class Given {
  public Properties settings = settings();
  public Admin admin;
  public KafkaProducer<String, String> producer;
  public KafkaConsumer<String, String> consumer;
  public ConsumerRecord<String, String> record;
  public RecordMetadata report;

  static Properties settings() {
    var settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    return settings;
  }

  void run(String step, String given) throws Exception {
    Properties writing = settings(), reading = settings();
    if (given.contains("transaction") || given.equals("id")) writing.put("transactional.id", "given");
    reading.putAll(Map.of("group.id", System.getenv("READERS"), "auto.offset.reset", "earliest",
        "enable.auto.commit", "false", "max.partition.fetch.bytes", "1"));
    admin = Admin.create(settings());
    producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
    consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
    if (given.contains("record")) {
      consumer.subscribe(List.of("weather"));
      while (record == null) for (var one : consumer.poll(Duration.ofSeconds(1))) record = one;
      report = new RecordMetadata(new TopicPartition("weather", record.partition()), record.offset(), 0, 0, 0, 0);
    }
    if (given.contains("transaction")) {
      producer.initTransactions();
      producer.beginTransaction();
    }
    getClass().getMethod(step).invoke(this);
    if (given.contains("transaction")) producer.commitTransaction();
  }

  public static void main(String[] words) throws Exception {
    ((Given) Class.forName(words[0]).getConstructor().newInstance()).run(words[1], System.getenv("GIVEN"));
  }
}
""".replace("IMPORTS", JAVA_IMPORTS)
JAVA_PARAMETERS = {
    "01": "List<String> names",
    "02": "boolean atEnd, TopicPartition payments",
    "04": "String customer, String[] fields",
    "05": "byte[] body",
    "06": "NewTopic visits, NewTopic addresses",
    "07": "ProducerRecord<String, String> record",
    "11": "boolean atLeastOnce",
    "12": "Map<TopicPartition, OffsetAndMetadata> next",
    "15": "String leader, NewTopic topic",
    "17": "Map<String, Integer> totals, String customer",
    "19": "ConsumerRecord<String, String> order",
    "20": "Scanner orders",
    "21": "Bank bank",
    "30": "List<Order> unpaid",
}


def java_method(snippet):
    parameters = JAVA_PARAMETERS.get(snippet.lab, "") if is_hint(snippet) else ""
    schema = "var schema = Schema.create(Schema.Type.STRING);" if snippet.lab == "22" else ""
    return f"public void {snippet.place}({parameters}) throws Exception {{ {schema} {without_gaps(snippet.code)} }}\n"


def with_static_members(starter, more):
    """Makes a class of a compact source file. An example can then call its methods without creating its clients."""
    imports = "".join(re.findall(r"(?m)^import .*\n", starter))
    members = re.sub(r"(?m)^(?=\w)(?!static )", "static ", re.sub(r"(?m)^import .*", "", starter))
    return f"{JAVA_IMPORTS} {imports} public class Main {{ {members} {more} }}".replace("this::", "Main::")


def java(snippets, folder):
    (folder / "Given.java").write_text(JAVA_GIVEN)
    for lab, own in by_lab(snippets).items():
        package = shutil.copytree(lab / "app/java", folder / lab.name)
        for source in package.glob("*.java"):
            code = source.read_text()
            if source.name == "Main.java":
                examples = f"public static class Examples extends given.Given {{ {''.join(map(java_method, own))} }}"
                code = with_static_members(code, examples)
            source.write_text(f"package lab{lab.name[:2]}; {code}")
    options = [*(f"-J{option}" for option in nodes.QUICK_JVM), "-proc:none", "-encoding", "UTF-8"]
    succeeds("javac", *options, "-cp", f"{nodes.libs()}/*", "-d", folder, *folder.rglob("*.java"))
    return lambda example: nodes.java("given.Given", f"lab{example.lab}.Main$Examples", example.place, classes=folder)
