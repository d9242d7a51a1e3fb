# Reads and writes the structs of egregore.h. A PackedByteArray that is passed to the library becomes a pointer to its
# bytes. What a struct points to stays valid until the next call of a function of egregore.h.

const _C = preload("header.gd")


## Whether a function has succeeded. Logs its error.
static func check(status: int) -> bool:
	if status < 0:
		push_error("Egregore: " + last_error())
	return status == _C.EGREGORE_OK


static func last_error() -> String:
	return EgregoreLibrary.invoke("last_error")


## Makes the next function of egregore.h fail.
static func refuse(value: Variant, type: String) -> void:
	EgregoreLibrary.invoke("refuse", "%s does not fit the type %s." % [value, type])


static func fields_of(record: Object) -> Dictionary:
	var fields := {}
	for property in record.get_property_list():
		if property.usage & PROPERTY_USAGE_SCRIPT_VARIABLE:
			fields[property.name] = record.get(property.name)
	return fields


static func zeros(size: int) -> PackedByteArray:
	var bytes := PackedByteArray()
	bytes.resize(size)
	return bytes


static func copy(address: int, size: int) -> PackedByteArray:
	var bytes := zeros(size)
	if size > 0:
		EgregoreLibrary.invoke("copy", address, bytes, size)
	return bytes


## Returns the address of a copy.
static func store(bytes: PackedByteArray) -> int:
	return EgregoreLibrary.invoke("store", bytes, bytes.size())


static func unbox(address: int, size: int, read: Callable) -> Variant:
	return read.call(copy(address, size), 0) if address else null


static func encode(value: Variant, size: int, write: Callable) -> PackedByteArray:
	var bytes := zeros(size)
	write.call(bytes, 0, value)
	return bytes


## Copies the items of a list, which is a pointer followed by a count.
static func read_items(bytes: PackedByteArray, at: int, item_size: int) -> PackedByteArray:
	return copy(bytes.decode_u64(at), bytes.decode_u64(at + _C.BYTES.COUNT) * item_size)


static func write_items(bytes: PackedByteArray, at: int, items: PackedByteArray, count: int) -> void:
	bytes.encode_u64(at, store(items))
	bytes.encode_u64(at + _C.BYTES.COUNT, count)


static func read_list(bytes: PackedByteArray, at: int, item_size: int, read: Callable) -> Array:
	var items := read_items(bytes, at, item_size)
	var list := []
	for offset in range(0, items.size(), item_size):
		list.append(read.call(items, offset))
	return list


static func read_text(bytes: PackedByteArray, at: int) -> String:
	return EgregoreLibrary.invoke("read_text", bytes, at)


static func write_text(bytes: PackedByteArray, at: int, text: String) -> void:
	EgregoreLibrary.invoke("write_text", bytes, at, text)


static func write_c_string(bytes: PackedByteArray, at: int, text: String) -> void:
	bytes.encode_u64(at, store(text.to_utf8_buffer() + zeros(1)))


static func read_peer(bytes: PackedByteArray, at: int) -> String:
	return EgregoreLibrary.invoke("read_peer", bytes, at)


static func write_peer(bytes: PackedByteArray, at: int, id: String) -> void:
	EgregoreLibrary.invoke("write_peer", bytes, at, id)


static func read_position(bytes: PackedByteArray, at: int) -> Vector3:
	return Vector3(
		bytes.decode_double(at + _C.POSITION.X),
		bytes.decode_double(at + _C.POSITION.Y),
		bytes.decode_double(at + _C.POSITION.Z),
	)


static func write_position(bytes: PackedByteArray, at: int, position: Vector3) -> void:
	bytes.encode_double(at + _C.POSITION.X, position.x)
	bytes.encode_double(at + _C.POSITION.Y, position.y)
	bytes.encode_double(at + _C.POSITION.Z, position.z)
