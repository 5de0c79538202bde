// The serializers of Confluent's JavaScript client and of KafkaJS, for serializers_test.py.
const { readFileSync } = require('node:fs');

const [name, url, kind, topic, schema, step] = process.argv.slice(2);

async function kafkajs() {
  const registry = new (require('@kafkajs/confluent-schema-registry').SchemaRegistry)({ host: url });
  // It demands a namespace only of a schema without a subject.
  const register = () => registry.register({ type: kind, schema }, { subject: `${topic}-value` });
  return {
    write: async (order) => registry.encode((await register()).id, order),
    read: (value) => registry.decode(value),
  };
}

// Its Protobuf serializer takes generated code. The descriptor that the registry makes of the text serves as that.
async function confluent() {
  const sr = require('@confluentinc/schemaregistry');
  const client = new sr.SchemaRegistryClient({ baseURLs: [url] });
  if (kind === 'AVRO') {
    const reader = new sr.AvroDeserializer(client, sr.SerdeType.VALUE, {});
    const write = async (order) => {
      const useSchemaId = await client.register(`${topic}-value`, { schema });
      return new sr.AvroSerializer(client, sr.SerdeType.VALUE, { useSchemaId }).serialize(topic, order);
    };
    return { write, read: (value) => reader.deserialize(topic, value) };
  }
  const pb = require('@bufbuild/protobuf');
  const reader = new sr.ProtobufDeserializer(client, sr.SerdeType.VALUE, {});
  const write = async (order) => {
    const id = await client.register('generated', { schemaType: kind, schema });
    const bytes = Buffer.from((await client.getBySubjectAndId('generated', id, 'serialized')).schema, 'base64');
    const file = pb.fromBinary(require('@bufbuild/protobuf/wkt').FileDescriptorProtoSchema, bytes);
    const type = pb.createFileRegistry(file, () => undefined).getMessage('shop.Order');
    const writer = new sr.ProtobufSerializer(client, sr.SerdeType.VALUE, { autoRegisterSchemas: true });
    writer.registry.add(type);
    return writer.serialize(topic, pb.create(type, order));
  };
  return { write, read: async (value) => ({ ...(await reader.deserialize(topic, value)), $typeName: undefined }) };
}

async function main() {
  const { write, read } = await { kafkajs, confluent }[name]();
  const input = readFileSync(0, 'utf8');
  console.log(
    step === 'write'
      ? (await write(JSON.parse(input))).toString('hex')
      : JSON.stringify(await Promise.all(input.split('\n').map((line) => read(Buffer.from(line, 'hex'))))),
  );
}

main().then(() => process.exit(0));
