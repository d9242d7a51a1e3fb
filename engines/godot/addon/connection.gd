class_name EgregoreConnection
extends Node
## What the connections of all games share. Add the node that has your game's name, which extends this one.
##
## It updates before other nodes, also while the tree is paused, and leaves when it exits the tree.

## The player is in a room, and the tables have their rows.
signal joined
## A join has failed, or the server has ended the session. Without a listener, the reason is logged.
signal ended(reason: String)
## [member status] has changed.
signal status_changed(status: ConnectionStatus)
## A call has failed, whether or not a script awaits it.
signal call_failed(reducer: String, reason: String)
## A chat message has arrived. Show it without BBCode.
signal said(player_id: String, text: String)
## The server has sent a warning for the player.
signal notice_received(text: String)
## A module's part on the server has sent a message.
signal module_message_received(module: String, bytes: PackedByteArray)
## A module's part on this client has emitted an event.
signal module_event_received(module: String, bytes: PackedByteArray)

enum ConnectionStatus {
	OFFLINE, ## Before a join, and after the session.
	JOINING, ## Connecting, or waiting for a match.
	LIVE, ## In a room.
	RECONNECTING, ## In a room, but without the server. Calls wait.
}

const _C = preload("header.gd")
const _Native = preload("native.gd")
const _PRIORITY = -100
const _FETCHES_MAX = 8

## The server's URL, including any path prefix.
@export var server := "http://127.0.0.1:5170"
## The display name, cut to 32 characters.
@export var player_name := ""
## What [method join] enters: a room's name, or a private room's code. Empty: the main world.
@export var room := ""
## Whether to call [method join] once the scene is ready, unless a script has begun another join.
@export var join_on_ready := true
## Stores the player's identity, as in [code]user://player.key[/code]. Empty: a new player each time.
@export var key_file := ""
## Stores the state of client modules.
@export var modules_folder := ""
## Joins as a spectator.
@export var spectate := false
## Opens no direct links.
@export var relay_only := false
## Hides this machine's IP address from other players.
@export var hide_address := false

## Whether the player has agreed to link with strangers, who then learn its IP address.
var link_with_strangers := false
## A JSON Web Token that signs in to an account.
var token := ""

## Read only.
var status := ConnectionStatus.OFFLINE
## The local player's id. Read only.
var self_id := ""
## The name or code of the room that the player is in. Read only.
var current_room := ""
## The server's estimated time, in milliseconds since the Unix epoch. Read only.
var time_ms := 0.0
## The number of open WebRTC links to other players. Read only.
var direct_links := 0

var _client := 0
var _tables: Array[EgregoreTable]
var _seats: Array[EgregoreSeat]
var _fetches: Array[EgregoreFetch]
# By the number of the call. The library lets at most 256 wait.
var _answers: Dictionary[int, EgregoreAnswer]


# Unlike _ready and _process, this also runs if a script overrides it.
func _notification(what: int) -> void:
	match what:
		NOTIFICATION_READY:
			process_mode = PROCESS_MODE_ALWAYS
			process_priority = _PRIORITY
			set_process(true)
			_join_if_wanted.call_deferred()
		NOTIFICATION_PROCESS:
			_finish_fetches(false)
			if _client:
				_update()
		NOTIFICATION_EXIT_TREE:
			leave()
			_finish_fetches(true)


## Begins to join [member room]. Like every join, it first leaves, and leads to [signal joined] or [signal ended].
func join() -> void:
	leave()
	var options := _options()
	_Native.write_c_string(options, _C.OPTIONS.ROOM, room)
	_join(options)


## Creates a room and joins it. Others enter it with the code in [member current_room].
func create_room(is_public := false) -> void:
	leave()
	var options := _options()
	options[_C.OPTIONS.CREATE_PUBLIC if is_public else _C.OPTIONS.CREATE_PRIVATE] = 1
	_join(options)


## Waits for a match and joins it. [param party_size] players who pass the same [param party] code stay together.
## [param seats] counts the players on this device.
func find_match(party := "", party_size := 0, seats := 1) -> void:
	leave()
	var options := _options()
	options[_C.OPTIONS.MATCH] = 1
	_Native.write_c_string(options, _C.OPTIONS.PARTY, party)
	options.encode_s32(_C.OPTIONS.PARTY_SIZE, party_size)
	options.encode_s32(_C.OPTIONS.SEATS, seats)
	_join(options)


## Starts a private room from one of the player's save slots.
func load_slot(slot: int) -> void:
	leave()
	var options := _options()
	options.encode_u64(_C.OPTIONS.LOAD_SLOT, _Native.store(PackedInt32Array([slot]).to_byte_array()))
	_join(options)


## Starts a private room from the result of [method download_save].
func load_file(file: PackedByteArray) -> void:
	leave()
	var options := _options()
	_Native.write_items(options, _C.OPTIONS.LOAD_FILE, file, file.size())
	_join(options)


## Leaves the room, or cancels the join. Waiting calls fail. It blocks for at most a second.
func leave() -> void:
	if not _client:
		return
	for seat: EgregoreSeat in _seats.duplicate():
		seat.leave()
	_Native.check(EgregoreLibrary.invoke("leave", _client))
	_client = 0
	_read_frame(_Native.zeros(_C.FRAME.SIZEOF))
	var unanswered := _answers.values()
	_answers.clear()
	_set_status(ConnectionStatus.OFFLINE)
	for table in _tables:
		table.changed.emit()
	for answer: EgregoreAnswer in unanswered:
		answer.error = "The player has left."
		answer.may_have_run = true
		answer._arrived.emit()


## Fetches the public rooms. Each has name, listing, players, players_max, spectators, spectators_max and is_locked.
func list_rooms() -> EgregoreFetch:
	return await _fetch(&"_list_rooms")


## Fetches the saves of the player with [member key_file] or [member token]. Each has id, slot, title and saved_at_ms.
func list_saves() -> EgregoreFetch:
	return await _fetch(&"_list_saves")


## Fetches a save slot as the bytes of a sealed file. The game must allow save files.
func download_save(slot: int) -> EgregoreFetch:
	return await _fetch(&"_download_save", [slot])


## The name of a current or recent player, or else the start of its id.
func name_of(player_id: String) -> String:
	var text := _Native.zeros(_C.STRING.SIZEOF)
	_check(EgregoreLibrary.invoke("name_of", _client, _encode_peer(player_id), text))
	return _Native.read_text(text, 0)


## Sends a chat message of 1 to 1,024 bytes. Returns whether it was sent.
func say(text: String) -> bool:
	return _check(EgregoreLibrary.invoke("say", _client, text))


## Reports a nearby player to the operator, with a reason of 1 to 200 bytes. Returns whether it was sent.
func report(player_id: String, reason: String) -> bool:
	return _check(EgregoreLibrary.invoke("report", _client, _encode_peer(player_id), reason))


## Moves a spectator's camera, in the game's units.
func look_at(position: Vector3) -> void:
	var bytes := _Native.encode(position, _C.POSITION.SIZEOF, _Native.write_position)
	_check(EgregoreLibrary.invoke("look_at", _client, bytes))


## Watches a leaderboard, such as "records.wins"; at most 8 at a time. [param top] is 0 to 100, and [param around]
## 0 to 10 on each side. [param per] selects one of several boards. Returns null outside a room, or after an error.
func open_leaderboard(board: String, top := 10, around := 2, per := "") -> EgregoreLeaderboard:
	var number := _Native.zeros(8)
	if not _check(EgregoreLibrary.invoke("open_leaderboard", _client, board, top, around, per, number)):
		return null
	return EgregoreLeaderboard.new(_client, number.decode_u64(0))


## Sends at most 60,000 bytes to a module's part on the server. Returns whether they were sent.
func send_to_module(module: String, bytes: PackedByteArray) -> bool:
	return _check(EgregoreLibrary.invoke("send_to_module", _client, module, _Native.store(bytes), bytes.size()))


## Asks a module's part on this client, which answers at once.
func request_module(module: String, bytes: PackedByteArray) -> PackedByteArray:
	var answer := _Native.zeros(_C.BYTES.SIZEOF)
	_check(EgregoreLibrary.invoke("request_module", _client, module, _Native.store(bytes), bytes.size(), answer))
	return _Native.read_items(answer, 0, 1)


func _join_if_wanted() -> void:
	if "tables" not in self:
		push_error("Egregore: replace %s with the node that has your game's name." % name)
	elif join_on_ready and is_inside_tree():
		join()


func _options() -> PackedByteArray:
	var options := _Native.zeros(_C.OPTIONS.SIZEOF)
	_Native.write_c_string(options, _C.OPTIONS.SERVER, server)
	_Native.write_c_string(options, _C.OPTIONS.NAME, player_name)
	_Native.write_c_string(options, _C.OPTIONS.TOKEN, token)
	_Native.write_c_string(options, _C.OPTIONS.KEY_FILE, ProjectSettings.globalize_path(key_file))
	_Native.write_c_string(options, _C.OPTIONS.MODULES_FOLDER, ProjectSettings.globalize_path(modules_folder))
	options[_C.OPTIONS.SPECTATE] = int(spectate)
	options[_C.OPTIONS.RELAY_ONLY] = int(relay_only)
	options[_C.OPTIONS.HIDE_ADDRESS] = int(hide_address)
	options[_C.OPTIONS.LINK_WITH_STRANGERS] = int(link_with_strangers)
	return options


func _join(options: PackedByteArray) -> void:
	join_on_ready = false
	# A listener has begun another join during the leave.
	if _client:
		return
	var chosen := _encode_room_options()
	var client := _Native.zeros(8)
	if EgregoreLibrary.invoke("join", _C.ABI, options, chosen if chosen else 0, chosen.size(), client) < 0:
		# The caller may be about to await the signal.
		_emit_or_log.call_deferred(ended, _Native.last_error())
		return
	_client = client.decode_u64(0)
	for index in _tables.size():
		_check(EgregoreLibrary.invoke("watch", _client, index))
	_set_status(ConnectionStatus.JOINING)


# Any listener may leave, which frees what the frame points to. So each step checks that the client is the same.
func _update() -> void:
	var client := _client
	_send_inputs()
	var frame := _Native.zeros(_C.FRAME.SIZEOF)
	var result: int = EgregoreLibrary.invoke("update", client, frame)
	if result == _C.EGREGORE_JOINING:
		return
	var reason := _Native.last_error() if result < 0 else ""
	var messages := _Native.read_items(frame, _C.FRAME.MESSAGES, _C.MESSAGE.SIZEOF)
	if result == _C.EGREGORE_OK:
		var is_new := status == ConnectionStatus.JOINING
		_read_frame(frame)
		_set_status(ConnectionStatus.LIVE if frame[_C.FRAME.IS_LIVE] else ConnectionStatus.RECONNECTING)
		if is_new and _client == client:
			joined.emit()
		for seat: EgregoreSeat in _seats.duplicate():
			seat._update()

	var changed_tables := {}
	for at in range(0, messages.size(), _C.MESSAGE.SIZEOF):
		if _client == client:
			_dispatch(messages, at, changed_tables)
	for table: EgregoreTable in changed_tables:
		table.changed.emit()
	if result < 0 and _client == client:
		leave()
		_emit_or_log(ended, reason)


func _send_inputs() -> void:
	if not spectate:
		_move(_client, get(&"input"))
	for seat in _seats:
		if seat.is_joined:
			_move(seat._handle, seat.get(&"input"))


func _move(handle: int, input: Object) -> void:
	var bytes := _encode_input(input)
	# The update reports all other errors.
	if EgregoreLibrary.invoke("move", handle, bytes, bytes.size()) == _C.EGREGORE_ERROR_ARGUMENT:
		push_error("Egregore: the input is invalid: " + _Native.last_error())


func _read_frame(frame: PackedByteArray) -> void:
	self_id = _Native.read_peer(frame, _C.FRAME.SELF)
	current_room = _Native.read_text(frame, _C.FRAME.ROOM)
	time_ms = frame.decode_double(_C.FRAME.TIME_MS)
	direct_links = frame.decode_s32(_C.FRAME.DIRECT_LINKS)
	get(&"players").assign(_Native.read_list(frame, _C.FRAME.PLAYERS, _C.PLAYER.SIZEOF, _read_player))


func _dispatch(bytes: PackedByteArray, at: int, changed_tables: Dictionary) -> void:
	var kind := bytes.decode_s32(at + _C.MESSAGE.KIND)
	var index := bytes.decode_s32(at + _C.MESSAGE.INDEX)
	var value := bytes.decode_u64(at + _C.MESSAGE.VALUE)
	if kind == _C.EGREGORE_MESSAGE_ROW:
		changed_tables[_tables[index]] = true
		_tables[index]._emit_change(bytes.decode_u64(at + _C.MESSAGE.BEFORE), value)
		return
	var text := _Native.read_text(bytes, at + _C.MESSAGE.TEXT)
	var size := bytes.decode_s32(at + _C.MESSAGE.SIZE)
	match kind:
		_C.EGREGORE_MESSAGE_EVENT:
			get(&"events")._emit(index, value)
		_C.EGREGORE_MESSAGE_CANCELLED:
			get(&"cancelled_events")._emit(index, value)
		_C.EGREGORE_MESSAGE_ANSWER:
			_answer(bytes.decode_u64(at + _C.MESSAGE.CALL), bytes.decode_s32(at + _C.MESSAGE.STATUS), text, value)
		_C.EGREGORE_MESSAGE_CHAT:
			said.emit(_Native.read_peer(bytes, at + _C.MESSAGE.PEER), text)
		_C.EGREGORE_MESSAGE_NOTICE:
			notice_received.emit(text)
		_C.EGREGORE_MESSAGE_MODULE:
			module_message_received.emit(text, _Native.copy(value, size))
		_C.EGREGORE_MESSAGE_MODULE_EVENT:
			module_event_received.emit(text, _Native.copy(value, size))
		_C.EGREGORE_MESSAGE_MODULE_FAILURE:
			push_error("Egregore: a module has failed: " + text)


func _call(seat: int, index: int, reducer: String, bytes: PackedByteArray, answer: EgregoreAnswer) -> EgregoreAnswer:
	var number := _Native.zeros(8)
	var result: int = EgregoreLibrary.invoke("call", seat if seat else _client, index, bytes, bytes.size(), number)
	if result == _C.EGREGORE_OK:
		_answers[number.decode_u64(0)] = answer
		await answer._arrived
	else:
		var is_outside := result in [_C.EGREGORE_JOINING, _C.EGREGORE_ERROR_HANDLE]
		answer.error = "The player is not in a room." if is_outside else _Native.last_error()
		if not call_failed.has_connections():
			push_error("Egregore: cannot call %s: %s" % [reducer, answer.error])
	if not answer.ok:
		call_failed.emit(reducer, answer.error)
	return answer


func _answer(number: int, result: int, error: String, value: int) -> void:
	var answer := _answers[number]
	_answers.erase(number)
	answer.ok = result == _C.EGREGORE_OK
	answer.error = error
	answer.may_have_run = result in [_C.EGREGORE_ERROR_NO_ANSWER, _C.EGREGORE_ERROR_ENDED]
	if answer.ok:
		answer._read_value(value)
	answer._arrived.emit()


func _query(index: int, arguments: PackedByteArray, result_size: int) -> PackedByteArray:
	var result := _Native.zeros(result_size)
	_check(EgregoreLibrary.invoke("query", _client, index, arguments, arguments.size(), result, result_size))
	return result


func _open_seat(seat_name: String, number: int) -> int:
	var handle := _Native.zeros(8)
	if self_id:
		_check(EgregoreLibrary.invoke("add_seat", _client, seat_name, number, handle))
	else:
		push_error("Egregore: wait for the signal joined before you add a seat.")
	return handle.decode_u64(0)


func _fetch(method: StringName, arguments := []) -> EgregoreFetch:
	var fetch := EgregoreFetch.new()
	if _fetches.size() == _FETCHES_MAX:
		fetch.error = "%d fetches are running already." % _FETCHES_MAX
		return fetch
	_fetches.append(fetch)
	fetch._thread.start(Callable(fetch, method).bindv([self] + arguments))
	await fetch._arrived
	return fetch


func _finish_fetches(must_wait: bool) -> void:
	while _fetches and (must_wait or not _fetches[0]._thread.is_alive()):
		var fetch: EgregoreFetch = _fetches.pop_front()
		fetch._thread.wait_to_finish()
		# A script that fetches in a loop would keep the node from exiting.
		if not must_wait:
			fetch._arrived.emit()


func _set_status(value: ConnectionStatus) -> void:
	if status != value:
		status = value
		status_changed.emit(value)


# Outside a room, there is nothing to read, which is no error.
func _check(result: int) -> bool:
	return _client != 0 and result != _C.EGREGORE_ERROR_CONNECT and _Native.check(result)


func _emit_or_log(failure: Signal, reason: String) -> void:
	if not failure.has_connections():
		push_error("Egregore: " + reason)
	failure.emit(reason)


func _encode_peer(id: String) -> PackedByteArray:
	return _Native.encode(id, _C.PEER.SIZEOF, _Native.write_peer)


# The game's class overrides the rest.
func _encode_room_options() -> PackedByteArray:
	return PackedByteArray()


func _encode_input(_value: Object) -> PackedByteArray:
	return PackedByteArray()


func _read_player(_bytes: PackedByteArray, _at: int) -> EgregorePlayer:
	return null


func _read_listing(_address: int) -> Object:
	return null
