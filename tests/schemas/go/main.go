// franz-go's registry client and wire header, for serializers_test.py.
package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/bufbuild/protocompile"
	"github.com/hamba/avro/v2"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"
)

type order struct {
	Customer string   `avro:"customer" json:"customer"`
	Amount   int32    `avro:"amount" json:"amount"`
	Items    []string `avro:"items" json:"items"`
}

var (
	ctx    = context.Background()
	header sr.ConfluentHeader
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func newMessage(schema string, index int) *dynamicpb.Message {
	source := protocompile.SourceAccessorFromMap(map[string]string{"order.proto": schema})
	compiler := protocompile.Compiler{Resolver: &protocompile.SourceResolver{Accessor: source}}
	return dynamicpb.NewMessage(must(compiler.Compile(ctx, "order.proto"))[0].Messages().Get(index))
}

func write(client *sr.Client, subject string, schema sr.Schema, input []byte) []byte {
	id := must(client.CreateSchema(ctx, subject, schema)).ID
	if schema.Type == sr.TypeProtobuf {
		message := newMessage(schema.Schema, 0)
		check(protojson.Unmarshal(input, message))
		return append(must(header.AppendEncode(nil, id, []int{0})), must(proto.Marshal(message))...)
	}
	var given order
	check(json.Unmarshal(input, &given))
	return append(must(header.AppendEncode(nil, id, nil)), must(avro.Marshal(avro.MustParse(schema.Schema), given))...)
}

func read(client *sr.Client, value []byte) json.RawMessage {
	id, payload, err := header.DecodeID(value)
	check(err)
	schema := must(client.SchemaByID(ctx, id))
	if schema.Type == sr.TypeProtobuf {
		index, payload, err := header.DecodeIndex(payload, 1)
		check(err)
		message := newMessage(schema.Schema, index[0])
		check(proto.Unmarshal(payload, message))
		return must(protojson.Marshal(message))
	}
	var found order
	check(avro.Unmarshal(avro.MustParse(schema.Schema), payload, &found))
	return must(json.Marshal(found))
}

func main() {
	client := must(sr.NewClient(sr.URLs(os.Args[1])))
	input := must(io.ReadAll(os.Stdin))
	if os.Args[5] == "write" {
		schema := sr.Schema{Schema: os.Args[4]}
		check(schema.Type.UnmarshalText([]byte(os.Args[2])))
		fmt.Printf("%x\n", write(client, os.Args[3]+"-value", schema, input))
		return
	}
	var orders []json.RawMessage
	for _, line := range strings.Fields(string(input)) {
		orders = append(orders, read(client, must(hex.DecodeString(line))))
	}
	check(json.NewEncoder(os.Stdout).Encode(orders))
}
