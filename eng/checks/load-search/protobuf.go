package main

import "encoding/binary"

// A message is encoded protobuf. etcd's API uses only two of its wire types.
type message []byte

const varintType, bytesType = 0, 2

func (m message) withNumber(field uint64, value int) message {
	return binary.AppendUvarint(binary.AppendUvarint(m, field<<3|varintType), uint64(value))
}

func (m message) withBytes(field uint64, value []byte) message {
	return append(binary.AppendUvarint(binary.AppendUvarint(m, field<<3|bytesType), uint64(len(value))), value...)
}

// occurrences says how often a message has a field, and has the field's last value.
type occurrences struct {
	count  int
	number uint64
	bytes  message
}

func (m message) find(field uint64) (found occurrences) {
	for len(m) > 0 {
		tag, tagLength := binary.Uvarint(m)
		if tagLength <= 0 {
			panic("the server sent invalid protobuf")
		}
		number, numberLength := binary.Uvarint(m[tagLength:])
		m = m[tagLength+numberLength:]
		var bytes message
		if tag&7 == bytesType {
			bytes, m = m[:number], m[number:]
		}
		if tag>>3 == field {
			found = occurrences{found.count + 1, number, bytes}
		}
	}
	return found
}

// messageCodec passes messages to and from gRPC without a copy.
type messageCodec struct{}

func (messageCodec) Name() string { return "proto" }

func (messageCodec) Marshal(value any) ([]byte, error) { return value.(message), nil }

func (messageCodec) Unmarshal(data []byte, target any) error {
	*target.(*message) = data
	return nil
}
